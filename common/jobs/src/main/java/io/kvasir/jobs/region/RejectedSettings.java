package io.kvasir.jobs.region;

import static io.kvasir.model.table.SharedSettingNames.INDEX;
import static io.kvasir.model.table.SharedSettingNames.STREAM;

import io.kvasir.model.Limits;
import io.kvasir.proto.internal.v1.GroupMember;
import io.kvasir.proto.internal.v1.SettingRejection;
import io.kvasir.proto.internal.v1.SharedSetting;
import io.kvasir.proto.v1.RejectedSetting;
import java.util.List;

/// The [GlobalTableSettings] that regions cannot apply. Each region lists its own in a register, so
/// they are gossiped with the settings and every router can report them.
final class RejectedSettings {
    private static final String REGISTER = "rejected/";
    private static final int REJECTIONS_MAX = Limits.GLOBAL_INDEXES_MAX;

    private RejectedSettings() {}

    /// The rejection of a setting's current value.
    static SettingRejection rejection(LocalReplica replica, String name, String reason) {
        return SettingRejection.newBuilder()
                .setName(name)
                .setChangedMs(GlobalTableSettings.register(replica, name).getChangedMs())
                .setReason(reason)
                .build();
    }

    /// Replaces the rejections of the local replica.
    static LocalReplica with(LocalReplica replica, List<SettingRejection> all, long nowMs) {
        List<SettingRejection> rejections = all.stream().limit(REJECTIONS_MAX).toList();
        if (rejections.equals(stored(replica, replica.self()))) {
            return replica;
        }
        return GlobalTableSettings.with(
                replica,
                List.of(
                        GlobalTableSettings.write(
                                        replica, REGISTER + replica.self().getRegion(), nowMs)
                                .addAllRejections(rejections)
                                .build()));
    }

    /// The current values that a member has rejected, as far as this replica knows.
    static List<RejectedSetting> of(LocalReplica replica, GroupMember member) {
        return stored(replica, member).stream()
                .filter(each ->
                        each.getChangedMs()
                                == GlobalTableSettings.register(replica, each.getName())
                                        .getChangedMs())
                .map(each ->
                        RejectedSetting.newBuilder()
                                .setName(each.getName())
                                .setReason(each.getReason())
                                .setRemedy(remedy(each.getName(), member.getRegion()))
                                .build())
                .toList();
    }

    private static List<SettingRejection> stored(LocalReplica replica, GroupMember member) {
        SharedSetting register =
                GlobalTableSettings.register(replica, REGISTER + member.getRegion());
        return register.getMember().equals(member.getId())
                ? register.getRejectionsList()
                : List.of();
    }

    private static String remedy(String name, String region) {
        if (name.startsWith(INDEX)) {
            return "delete index %s in a region that has it, or the index that prevents it in %s"
                    .formatted(name.substring(INDEX.length()), region);
        }
        return name.equals(STREAM)
                ? "wait until the oldest stream in %s expires, or disable the stream in a region that has it"
                        .formatted(region)
                : "set a value that " + region + " accepts, in any region";
    }
}
