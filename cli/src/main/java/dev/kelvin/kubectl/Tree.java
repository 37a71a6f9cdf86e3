package dev.kelvin.kubectl;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonStreamParser;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A part of a JSON document. A path has dots between its names. What is missing is empty. */
@NullMarked
record Tree(JsonElement json) {
  private static final Gson GSON =
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

  static Tree parse(String text) {
    try {
      return new Tree(JsonParser.parseString(text));
    } catch (JsonParseException e) {
      throw new FailedException(Exit.FAILURE, "an answer is no JSON: " + e.getMessage());
    }
  }

  /** Parses objects that follow each other. */
  static List<Tree> parseAll(String text) {
    var all = new ArrayList<Tree>();
    new JsonStreamParser(text).forEachRemaining(json -> all.add(new Tree(json)));
    return all;
  }

  /** Converts maps, lists and records. */
  static Tree of(Object value) {
    return new Tree(GSON.toJsonTree(value));
  }

  /** Returns a field whose name can have dots. */
  Tree field(String name) {
    return new Tree(
        json instanceof JsonObject object && object.has(name)
            ? object.get(name)
            : JsonNull.INSTANCE);
  }

  Tree at(String path) {
    var tree = this;
    for (var name : path.split("\\.", -1)) {
      tree = tree.field(name);
    }
    return tree;
  }

  boolean has(String path) {
    return !at(path).json.isJsonNull();
  }

  String text() {
    return json.isJsonPrimitive() ? json.getAsString() : "";
  }

  String text(String path) {
    return at(path).text();
  }

  long number(String path) {
    return has(path) ? at(path).json.getAsLong() : 0;
  }

  boolean is(String path) {
    return text(path).equalsIgnoreCase("true");
  }

  List<Tree> list(String path) {
    return at(path).json instanceof JsonArray array
        ? array.asList().stream().map(Tree::new).toList()
        : List.of();
  }

  /** The name of a Kubernetes object. */
  String name() {
    return text("metadata.name");
  }

  /** A condition of a Kubernetes object. */
  Tree condition(String type) {
    return list("status.conditions").stream()
        .filter(one -> one.text("type").equals(type))
        .findFirst()
        .orElse(new Tree(JsonNull.INSTANCE));
  }

  @Override
  public String toString() {
    return GSON.toJson(json);
  }
}
