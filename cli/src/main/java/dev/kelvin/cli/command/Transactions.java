package dev.kelvin.cli.command;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.command.TransactionText.Transaction;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.SavedText;
import dev.kelvin.cli.session.Session;
import dev.kelvin.cli.session.Slips;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.etcdserverpb.ResponseOp;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The command {@code txn}. */
final class Transactions {
  private Transactions() {}

  static int run(Given given, Session session) throws IOException {
    var transaction = read(given, session);
    refuseSlips(transaction, session);
    var response = session.client().call(Method.TXN, transaction.request());
    if (session.form(Session.Form.PLAIN) == Session.Form.JSON) {
      var json = Json.withHeader(response.getHeader());
      content(json, response);
      session.println(json.toString());
    } else if (!session.dumped(response)) {
      show(transaction, response, session);
    }
    return response.getSucceeded() ? Exit.OK : Exit.COMPARE_FAILED;
  }

  private static void refuseSlips(Transaction transaction, Session session) {
    if (!session.etcdctl() && transaction.compares().isEmpty() && transaction.success().isEmpty()) {
      throw new UsageException(
          "the transaction would do nothing: its input is empty, or begins with two empty lines");
    }
    for (var part : List.of(transaction.success(), transaction.failure())) {
      for (var operation : part) {
        if (operation.request().hasRequestPut()) {
          Slips.checkPut(operation.request().getRequestPut(), operation.given(), session);
        } else if (operation.request().hasRequestDeleteRange()) {
          Slips.checkDeletion(operation.given(), session);
        }
      }
    }
  }

  /** Asks for the three parts with etcdctl's questions, and reads each up to its empty line. */
  private static byte[] ask(Session session) throws IOException {
    var in = new BufferedReader(new InputStreamReader(session.in(), StandardCharsets.ISO_8859_1));
    var text = new StringBuilder();
    var requests = " requests (get, put, del):";
    for (var question : List.of("compares:", "success" + requests, "failure" + requests)) {
      session.println(question);
      session.out().flush();
      for (var line = in.readLine(); line != null && !line.isBlank(); line = in.readLine()) {
        text.append(line).append('\n');
      }
      text.append('\n');
    }
    // The parser refuses a fourth part.
    while (in.ready()) {
      text.append((char) in.read());
    }
    return text.toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  private static Transaction read(Given given, Session session) throws IOException {
    byte[] text;
    try {
      text =
          SavedText.utf8(given.flag("--interactive") ? ask(session) : session.in().readAllBytes());
    } catch (IllegalArgumentException e) {
      throw new UsageException("standard input " + e.getMessage());
    }
    if (!ByteString.copyFrom(text).isValidUtf8()) {
      session.say("standard input is not in UTF-8: its bytes are taken as they are");
    }
    // The parser takes each byte as one character, because keys and values can contain any bytes.
    try {
      return TransactionText.parse(new String(text, StandardCharsets.ISO_8859_1));
    } catch (UsageException e) {
      var message = e.getMessage().getBytes(StandardCharsets.ISO_8859_1);
      throw new UsageException(new String(message, StandardCharsets.UTF_8));
    }
  }

  private static void show(Transaction transaction, TxnResponse response, Session session)
      throws IOException {
    session.println(response.getSucceeded() ? "SUCCESS" : "FAILURE");
    var asked =
        (response.getSucceeded() ? transaction.success() : transaction.failure()).iterator();
    for (var op : response.getResponsesList()) {
      var requested = asked.next();
      session.println("");
      switch (op.getResponseCase()) {
        case RESPONSE_PUT -> Keys.show(op.getResponsePut(), session);
        case RESPONSE_DELETE_RANGE -> Keys.show(op.getResponseDeleteRange(), session);
        case RESPONSE_RANGE -> {
          if (requested.request().getRequestRange().getCountOnly()) {
            session.println(Long.toString(op.getResponseRange().getCount()));
          }
          for (var kv : op.getResponseRange().getKvsList()) {
            if (!requested.given().flag("--value-only")) {
              Keys.line(kv.getKey(), session);
            }
            Keys.line(kv.getValue(), session);
          }
        }
        case RESPONSE_TXN, RESPONSE_NOT_SET ->
            throw new FailedException(Exit.FAILURE, "an unknown answer");
      }
    }
  }

  private static void content(Json json, TxnResponse response) {
    json.flag("succeeded", response.getSucceeded())
        .objects(
            "responses",
            response.getResponsesList(),
            (op, r) -> op.object("Response", kind -> kind(kind, r)));
  }

  private static void kind(Json json, ResponseOp op) {
    switch (op.getResponseCase()) {
      case RESPONSE_PUT -> {
        var put = revision(op.getResponsePut().getHeader().getRevision());
        Keys.putted(put, op.getResponsePut());
        json.object("response_put", put);
      }
      case RESPONSE_DELETE_RANGE -> {
        var deleted = revision(op.getResponseDeleteRange().getHeader().getRevision());
        Keys.deleted(deleted, op.getResponseDeleteRange());
        json.object("response_delete_range", deleted);
      }
      case RESPONSE_RANGE -> {
        var ranged = revision(op.getResponseRange().getHeader().getRevision());
        Keys.ranged(ranged, op.getResponseRange());
        json.object("response_range", ranged);
      }
      case RESPONSE_TXN -> json.object("response_txn", txn -> content(txn, op.getResponseTxn()));
      case RESPONSE_NOT_SET -> throw new FailedException(Exit.FAILURE, "an unknown answer");
    }
  }

  private static Json revision(long revision) {
    return new Json().object("header", header -> header.number("revision", revision));
  }
}
