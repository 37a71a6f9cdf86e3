package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Given;
import dev.kelvin.proto.etcdserverpb.AlarmMember;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.AlarmResponse;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** The command {@code alarm} of etcdctl. */
@NullMarked
final class Alarms {
  private static final Method<AlarmRequest, AlarmResponse> LIST =
      new Method<>("Maintenance/Alarm", AlarmResponse.parser(), true, true);

  /** Not repeatable: the alarm can be raised again in between. */
  private static final Method<AlarmRequest, AlarmResponse> DISARM =
      new Method<>("Maintenance/Alarm", AlarmResponse.parser(), false, true);

  private Alarms() {}

  static int list(Given given, Session session) throws IOException {
    show(session.client().call(LIST, AlarmRequest.getDefaultInstance()), session);
    return Exit.OK;
  }

  /** Ends all alarms, and shows them. A request can name only one. */
  static int disarm(Given given, Session session) throws IOException {
    var client = session.client();
    var ended = AlarmResponse.newBuilder();
    for (var alarm : client.call(LIST, AlarmRequest.getDefaultInstance()).getAlarmsList()) {
      var request =
          AlarmRequest.newBuilder()
              .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
              .setMemberID(alarm.getMemberID())
              .setAlarmValue(alarm.getAlarmValue())
              .build();
      ended.addAllAlarms(client.call(DISARM, request).getAlarmsList());
    }
    show(ended.build(), session);
    return Exit.OK;
  }

  private static void show(AlarmResponse response, Session session) throws IOException {
    if (session.json()) {
      var json = response.hasHeader() ? Json.withHeader(response.getHeader()) : new Json();
      session.println(json.objects("alarms", response.getAlarmsList(), Alarms::json).toString());
    } else if (!session.dumped(response)) {
      for (var alarm : response.getAlarmsList()) {
        session.println(
            "memberID:"
                + Long.toUnsignedString(alarm.getMemberID())
                + " alarm:"
                + alarm.getAlarm());
      }
    }
  }

  private static void json(Json json, AlarmMember alarm) {
    json.unsigned("memberID", alarm.getMemberID()).number("alarm", alarm.getAlarmValue());
  }
}
