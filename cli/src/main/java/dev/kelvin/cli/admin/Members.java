package dev.kelvin.cli.admin;

import dev.kelvin.cli.output.GoString;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.output.Table;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.etcdserverpb.Member;
import dev.kelvin.proto.etcdserverpb.MemberAddRequest;
import dev.kelvin.proto.etcdserverpb.MemberAddResponse;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.MemberPromoteRequest;
import dev.kelvin.proto.etcdserverpb.MemberRemoveRequest;
import dev.kelvin.proto.etcdserverpb.MemberUpdateRequest;
import dev.kelvin.proto.etcdserverpb.MoveLeaderRequest;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.StringJoiner;

/** The commands {@code member} and {@code move-leader}. */
public final class Members {
  private Members() {}

  private static boolean json(Session session) {
    return session.form(Session.Form.PLAIN) == Session.Form.JSON;
  }

  public static int list(Given given, Session session) throws IOException {
    boolean linearizable = !given.text("--consistency").equals("s");
    var request = MemberListRequest.newBuilder().setLinearizable(linearizable).build();
    var response = session.client().call(Method.MEMBERS, request);
    var members = response.getMembersList();
    switch (session.form(Session.Form.TABLE)) {
      case JSON -> session.println(json(response.getHeader(), members, session).toString());
      case FIELDS, PROTOBUF -> session.dumped(response);
      case TABLE -> session.print(session.etcdctl() ? framedTable(members) : table(members));
      case PLAIN -> {
        for (var member : members) {
          session.println(String.join(", ", cells(member, "true", "false")));
        }
      }
    }
    return Exit.OK;
  }

  private static String table(List<Member> members) {
    var table = new Table("ID", "STATUS", "NAME", "PEER ADDRESSES", "CLIENT ADDRESSES", "ROLE");
    members.forEach(member -> table.row(cells(member, "learner", "voter")));
    return table.toString();
  }

  private static String framedTable(List<Member> members) {
    var table = new Table("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER");
    members.forEach(member -> table.row(cells(member, "true", "false")));
    return table.framed();
  }

  private static String[] cells(Member member, String learner, String voter) {
    return new String[] {
      Bytes.id(member.getID()),
      status(member),
      member.getName(),
      String.join(",", member.getPeerURLsList()),
      String.join(",", member.getClientURLsList()),
      member.getIsLearner() ? learner : voter
    };
  }

  /** A member has no name until it starts for the first time. */
  private static String status(Member member) {
    return member.getName().isEmpty() ? "unstarted" : "started";
  }

  /** Whether JSON has the IDs as hexadecimal strings. */
  private static boolean hexIds(Session session) {
    return session.etcdctl() && session.hex();
  }

  private static Json json(ResponseHeader header, List<Member> members, Session session) {
    boolean hex = hexIds(session);
    return Json.withHeader(header, hex).objects("members", members, (j, m) -> member(j, m, hex));
  }

  private static void member(Json json, Member member, boolean hex) {
    json.id("ID", member.getID(), hex)
        .string("name", member.getName())
        .strings("peerURLs", member.getPeerURLsList())
        .strings("clientURLs", member.getClientURLsList())
        .flag("isLearner", member.getIsLearner());
  }

  private static List<String> peerUrls(Given given) {
    if (!given.has("--peer-urls")) {
      throw new UsageException("--peer-urls is needed: where the other members reach it");
    }
    return List.of(given.text("--peer-urls").split(","));
  }

  public static int add(Given given, Session session) throws IOException {
    // NAME is not sent, because etcd's API has no field for it. The member announces its name
    // itself.
    var request =
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(peerUrls(given))
            .setIsLearner(given.flag("--learner"))
            .build();
    var response = session.client().call(Method.ADD, request);
    var added = response.getMember();
    if (json(session)) {
      boolean hex = hexIds(session);
      session.println(
          Json.withHeader(response.getHeader(), hex)
              .object("member", j -> member(j, added, hex))
              .objects("members", response.getMembersList(), (j, m) -> member(j, m, hex))
              .toString());
    } else if (session.etcdctl()) {
      var what = added.getIsLearner() ? "added as learner to" : "added to";
      session.println(done(added.getID(), what, response.getHeader()));
      variables(given, response, session);
    } else {
      session.println(done(added.getID(), "added to", response.getHeader()));
    }
    return Exit.OK;
  }

  /** Prints the variables with which the program etcd starts the new member. */
  private static void variables(Given given, MemberAddResponse response, Session session)
      throws IOException {
    var cluster = new StringJoiner(",");
    for (var member : response.getMembersList()) {
      var name =
          member.getID() == response.getMember().getID() ? given.parameter(0) : member.getName();
      member.getPeerURLsList().forEach(url -> cluster.add(name + "=" + url));
    }
    session.println("");
    session.println("ETCD_NAME=" + GoString.of(given.parameter(0)));
    session.println("ETCD_INITIAL_CLUSTER=" + GoString.of(cluster.toString()));
    session.println("ETCD_INITIAL_ADVERTISE_PEER_URLS=" + GoString.of(given.text("--peer-urls")));
    session.println("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
  }

  public static int update(Given given, Session session) throws IOException {
    long id = Given.id("ID", given.parameter(0));
    var request =
        MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(peerUrls(given)).build();
    var response = session.client().call(Method.UPDATE, request);
    say(id, "updated in", response.getHeader(), response.getMembersList(), session);
    return Exit.OK;
  }

  public static int promote(Given given, Session session) throws IOException {
    long id = Given.id("ID", given.parameter(0));
    var response =
        session.client().call(Method.PROMOTE, MemberPromoteRequest.newBuilder().setID(id).build());
    say(id, "promoted in", response.getHeader(), response.getMembersList(), session);
    return Exit.OK;
  }

  public static int remove(Given given, Session session) throws IOException {
    long id = Given.id("ID", given.parameter(0));
    var response =
        session.client().call(Method.REMOVE, MemberRemoveRequest.newBuilder().setID(id).build());
    say(id, "removed from", response.getHeader(), response.getMembersList(), session);
    return Exit.OK;
  }

  private static void say(
      long id, String what, ResponseHeader header, List<Member> members, Session session)
      throws IOException {
    session.println(
        json(session) ? json(header, members, session).toString() : done(id, what, header));
  }

  private static String done(long id, String what, ResponseHeader header) {
    return "Member " + Bytes.id(id) + " " + what + " cluster " + Bytes.id(header.getClusterId());
  }

  public static int moveLeader(Given given, Session session) throws IOException {
    long to = Given.id("ID", given.parameter(0));
    long from = turnToLeader(session);
    var request = MoveLeaderRequest.newBuilder().setTargetID(to).build();
    var response = session.client().call(Method.MOVE_LEADER, request, session.left());
    session.println(
        json(session)
            ? Json.withHeader(response.getHeader()).toString()
            : "Leadership transferred from " + Bytes.id(from) + " to " + Bytes.id(to));
    return Exit.OK;
  }

  /**
   * Makes the client ask the leader, because no other member hands leadership over.
   *
   * @return the leader's ID
   */
  private static long turnToLeader(Session session) {
    var client = session.client();
    for (var _ : session.endpoints()) {
      var status = client.call(Method.STATUS, StatusRequest.getDefaultInstance(), session.left());
      if (status.getLeader() == status.getHeader().getMemberId()) {
        return status.getLeader();
      }
      client.moveOn();
    }
    throw new FailedException(
        Exit.FAILURE, "no endpoint is the leader; name all members with --endpoints");
  }
}
