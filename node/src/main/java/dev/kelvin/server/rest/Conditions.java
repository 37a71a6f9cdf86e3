package dev.kelvin.server.rest;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.Compare.CompareResult;
import dev.kelvin.proto.etcdserverpb.Compare.CompareTarget;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The conditions of a request on its key: {@code If-Match} and {@code If-None-Match} (RFC 9110,
 * section 13). {@code *} stands for any entity tag.
 *
 * <p>The entity tag of a value is the key's modification revision in quotes, for example {@code
 * "5"}. The tag of the same entry in JSON is {@code "5-json"}, because its bytes are different. A
 * write may name either tag, because both identify the same state of the key.
 *
 * @param match value of {@code If-Match}; null for no condition
 * @param noneMatch value of {@code If-None-Match}; null for no condition
 */
record Conditions(String match, String noneMatch) {
  private static final String ANY = "*";
  private static final String WEAK = "W/";
  private static final String JSON = "-json";

  /** No key has this modification revision. */
  private static final long NEVER = -1;

  /** The next entity tag of a list. The list may have empty elements. */
  private static final Pattern TAG =
      Pattern.compile("\\G[\\s,]*+((?:W/)?\"[^\"]*+\")[ \\t]*+(?=,|$)");

  private static final Pattern OURS = Pattern.compile("(?:W/)?\"([1-9]\\d{0,17})(?:-json)?\"");

  /**
   * @throws ProblemException if a header is neither {@code *} nor a list of entity tags
   */
  static Conditions of(HttpServerRequest request) {
    return new Conditions(all(request, "If-Match"), all(request, "If-None-Match"));
  }

  /** Returns the value of a header, or null. A list may be spread over several header lines. */
  private static String all(HttpServerRequest request, String header) {
    var lines = request.headers().getAll(header);
    if (lines.isEmpty()) {
      return null;
    }
    var value = String.join(", ", lines);
    if (!any(value)) {
      tags(header, value);
    }
    return value;
  }

  private static boolean any(String value) {
    return value.strip().equals(ANY);
  }

  static String tag(long modRevision) {
    return "\"" + modRevision + "\"";
  }

  /**
   * @param json whether the tag is for the entry in JSON, and not for the value
   */
  static String tag(long modRevision, boolean json) {
    return json ? "\"" + modRevision + JSON + "\"" : tag(modRevision);
  }

  boolean onlyCreates() {
    return noneMatch != null && any(noneMatch);
  }

  boolean none() {
    return match == null && noneMatch == null;
  }

  /**
   * Returns the comparisons that must all hold for a write. They do not cover an {@code If-Match}
   * with several tags: see {@link #misses}.
   *
   * @throws ProblemException if {@code If-Match} has only weak tags, which no write can match
   */
  List<Compare> compares(ByteString key) {
    var compares = new ArrayList<Compare>();
    if (match != null) {
      if (any(match)) {
        compares.add(compare(key, CompareResult.GREATER, 0));
      } else if (strong().isEmpty()) {
        throw Problem.badRequest("If-Match of a write takes no weak entity tag").exception();
      } else if (strong().size() == 1) {
        compares.add(compare(key, CompareResult.EQUAL, revision(strong().getFirst())));
      }
    }
    if (noneMatch != null) {
      if (any(noneMatch)) {
        compares.add(compare(key, CompareResult.EQUAL, 0));
      } else {
        for (var tag : tags("If-None-Match", noneMatch)) {
          compares.add(compare(key, CompareResult.NOT_EQUAL, revision(tag)));
        }
      }
    }
    return compares;
  }

  /**
   * Returns comparisons that all hold if the key has none of the tags in {@code If-Match}. Empty
   * unless {@code If-Match} has several strong tags.
   */
  List<Compare> misses(ByteString key) {
    return match == null || any(match) || strong().size() <= 1
        ? List.of()
        : strong().stream()
            .map(tag -> compare(key, CompareResult.NOT_EQUAL, revision(tag)))
            .toList();
  }

  private static Compare compare(ByteString key, CompareResult result, long modRevision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(CompareTarget.MOD)
        .setResult(result)
        .setModRevision(modRevision)
        .build();
  }

  /**
   * Whether {@code If-None-Match} says that the client of a read already has this version of the
   * key, in the representation that it asks for.
   */
  boolean has(long modRevision, boolean json) {
    if (noneMatch == null) {
      return false;
    }
    var tag = tag(modRevision, json);
    return any(noneMatch)
        ? modRevision > 0
        : tags("If-None-Match", noneMatch).stream().anyMatch(t -> t.endsWith(tag));
  }

  /**
   * Whether {@code If-Match} of a read does not hold.
   *
   * @param modRevision 0 if the key does not exist
   */
  boolean missed(long modRevision) {
    if (match == null) {
      return false;
    }
    return any(match)
        ? modRevision == 0
        : strong().stream().noneMatch(tag -> revision(tag) == modRevision);
  }

  /** Returns the strong tags of {@code If-Match}. Weak tags never match there. */
  private List<String> strong() {
    return tags("If-Match", match).stream().filter(tag -> !tag.startsWith(WEAK)).toList();
  }

  private static List<String> tags(String header, String value) {
    var tags = new ArrayList<String>();
    var matcher = TAG.matcher(value);
    int end = 0;
    while (matcher.find()) {
      tags.add(matcher.group(1));
      end = matcher.end();
    }
    if (tags.isEmpty() || !value.substring(end).replace(',', ' ').isBlank()) {
      throw Problem.badRequest(header + " must be * or an entity tag in quotes, like \"5\"")
          .exception();
    }
    return tags;
  }

  /** Returns the modification revision in a tag; {@link #NEVER} if the tag is not from this API. */
  private static long revision(String tag) {
    var matcher = OURS.matcher(tag);
    return matcher.matches() ? Long.parseLong(matcher.group(1)) : NEVER;
  }
}
