package io.kvasir.jobs.region;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.TextFormat;
import io.kvasir.jobs.TableSetting;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.TableSettings;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TableSettingTest {
    @Test
    void classifiesEveryField() {
        assertThat(Stream.of(TableSetting.values()).map(TableSetting::field))
                .containsExactlyInAnyOrderElementsOf(TableSettings.getDescriptor().getFields());
    }

    @ParameterizedTest
    @EnumSource
    void replicasExchangeExactlyTheSharedSettings(TableSetting setting) throws Exception {
        CreateTableRequest table = CreateTableRequest.getDefaultInstance();
        CreateTableRequest changed = table.toBuilder().setSettings(onlyWith(setting)).build();

        assertThat(!GlobalTableSettings.values(changed).equals(GlobalTableSettings.values(table)))
                .isEqualTo(setting.scope() == TableSetting.Scope.SHARED);
    }

    @ParameterizedTest
    @EnumSource(names = {"TAGS", "DELETION_PROTECTION", "RESOURCE_POLICY"})
    void newReplicaStartsWithout(TableSetting setting) throws Exception {
        assertThat(TableSetting.forNewReplica(onlyWith(setting)).getAllFields()).isEmpty();
    }

    @Test
    void restoreKeepsAllButTtlProtectionPolicyAndThroughput() throws Exception {
        TableSettings.Builder all = TableSettings.newBuilder();
        for (TableSetting setting : TableSetting.values()) {
            all.mergeFrom(onlyWith(setting));
        }

        assertThat(TableSetting.forRestore(all.build()).getAllFields().keySet())
                .extracting(FieldDescriptor::getName)
                .containsExactlyInAnyOrder(
                        "on_demand",
                        "returns_expired",
                        "table_class",
                        "server_side_encryption",
                        "tags");
    }

    /// Returns settings in which only this one differs from its default.
    private static TableSettings onlyWith(TableSetting setting) throws TextFormat.ParseException {
        FieldDescriptor field = setting.field();
        String value =
                switch (field.getJavaType()) {
                    case STRING -> "'text'";
                    case MESSAGE ->
                            setting == TableSetting.ON_DEMAND
                                    ? "{"
                                            + field.getMessageType()
                                                    .getFields()
                                                    .getFirst()
                                                    .getName()
                                            + ": 1}"
                                    : "{}";
                    default -> "1";
                };
        return TextFormat.parse(field.getName() + ": " + value, TableSettings.class);
    }
}
