package dev.kelvin.store.model;

import dev.kelvin.proto.etcdserverpb.AlarmMember;
import dev.kelvin.proto.etcdserverpb.AlarmType;

/**
 * An alarm, as in etcd. It applies to the whole cluster until it is disarmed.
 *
 * @param member ID of the member that has the problem. It is stored as the request gave it and may
 *     not exist.
 * @param type number of an etcdserverpb.AlarmType; may be one that this version does not know
 */
public record Alarm(long member, int type) {
  /** The space quota was exceeded. Commands that add data are refused. */
  public static final int NOSPACE = AlarmType.NOSPACE_VALUE;

  /** Members hold different data. All commands that change data are refused. */
  public static final int CORRUPT = AlarmType.CORRUPT_VALUE;

  /** etcd's name of the type, or its number if this version does not know it. */
  public String name() {
    var known = AlarmType.forNumber(type);
    return known == null ? Integer.toString(type) : known.name();
  }

  public AlarmMember toMember() {
    return AlarmMember.newBuilder().setMemberID(member).setAlarmValue(type).build();
  }

  /** The format of an alarm in the errors of etcd's Status response. */
  @Override
  public String toString() {
    return "memberID:" + Long.toUnsignedString(member) + " alarm:" + name();
  }
}
