package io.kvasir.jobs;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.kvasir.proto.v1.TableSettings;
import java.util.Locale;
import java.util.function.Predicate;

/// The fields of `TableSettings`, each with its scope in a global table and whether a restore keeps
/// it. A constant has the name of its field.
public enum TableSetting {
    PROVISIONED(Scope.SHARED, Restore.KEPT),
    ON_DEMAND(Scope.SHARED, Restore.KEPT),
    /// TTL would delete what was just restored.
    TIME_TO_LIVE_ATTRIBUTE(Scope.SHARED, Restore.RESET),
    RETURNS_EXPIRED(Scope.SHARED, Restore.KEPT),
    TABLE_CLASS(Scope.COPIED, Restore.KEPT),
    SERVER_SIDE_ENCRYPTION(Scope.COPIED, Restore.KEPT),
    THROUGHPUT(Scope.COPIED, Restore.RESET),
    TAGS(Scope.REGIONAL, Restore.KEPT),
    DELETION_PROTECTION(Scope.REGIONAL, Restore.RESET),
    RESOURCE_POLICY(Scope.REGIONAL, Restore.RESET);

    public enum Scope {
        /// All replicas have the same value.
        SHARED,
        /// A new replica starts with its source's value, which is regional from then on.
        COPIED,
        /// A new replica starts with the default.
        REGIONAL
    }

    private enum Restore {
        KEPT,
        RESET
    }

    private final Scope scope;
    private final Restore restore;

    TableSetting(Scope scope, Restore restore) {
        this.scope = scope;
        this.restore = restore;
    }

    public Scope scope() {
        return scope;
    }

    public FieldDescriptor field() {
        return TableSettings.getDescriptor().findFieldByName(name().toLowerCase(Locale.ROOT));
    }

    /// Returns the settings with which a replica in another region starts.
    public static TableSettings.Builder forNewReplica(TableSettings source) {
        return without(source, setting -> setting.scope == Scope.REGIONAL);
    }

    /// Returns the settings with which a restored table starts.
    public static TableSettings.Builder forRestore(TableSettings source) {
        return without(source, setting -> setting.restore == Restore.RESET);
    }

    private static TableSettings.Builder without(
            TableSettings source, Predicate<TableSetting> cleared) {
        TableSettings.Builder settings = source.toBuilder();
        for (TableSetting setting : values()) {
            if (cleared.test(setting)) {
                settings.clearField(setting.field());
            }
        }
        return settings;
    }
}
