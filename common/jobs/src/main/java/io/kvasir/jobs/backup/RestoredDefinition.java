package io.kvasir.jobs.backup;

import io.kvasir.jobs.TableSetting;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.Index;
import io.kvasir.proto.v1.IndexScope;
import io.kvasir.proto.v1.IndexState;
import io.kvasir.proto.v1.RestoreTableRequest;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableSettings;

/// The definition of a restored table.
final class RestoredDefinition {
    private RestoredDefinition() {}

    static CreateTableRequest of(Table source, RestoreTableRequest request) {
        TableSettings.Builder settings = TableSetting.forRestore(source.getSettings());
        if (request.hasProvisioned()) {
            settings.setProvisioned(request.getProvisioned());
        } else if (request.hasOnDemand()) {
            settings.setOnDemand(request.getOnDemand());
        }
        if (request.hasServerSideEncryption()) {
            settings.setServerSideEncryption(request.getServerSideEncryption());
        }
        CreateTableRequest.Builder table =
                CreateTableRequest.newBuilder()
                        .setTable(request.getTargetTable())
                        .setKeySchema(source.getKeySchema())
                        .setSettings(settings);
        for (Index index : source.getIndexesList()) {
            boolean isOverridden =
                    index.hasVector()
                            ? request.hasVectorIndexes()
                            : index.getScope() == IndexScope.GLOBAL
                                    ? request.hasGlobalIndexes()
                                    : request.hasLocalIndexes();
            if (!isOverridden && index.getState() != IndexState.INDEX_DELETING) {
                table.addIndexes(index.toBuilder().clearThroughput().clearHistory());
            }
        }
        table.addAllIndexes(request.getGlobalIndexes().getIndexesList())
                .addAllIndexes(request.getLocalIndexes().getIndexesList())
                .addAllIndexes(request.getVectorIndexes().getIndexesList());
        // A global index follows its table's billing mode.
        for (Index.Builder index : table.getIndexesBuilderList()) {
            if (index.getScope() == IndexScope.GLOBAL
                    && index.hasProvisioned() != settings.hasProvisioned()) {
                index.clearCapacity();
                if (settings.hasProvisioned()) {
                    index.setProvisioned(settings.getProvisioned());
                }
            }
        }
        return table.build();
    }
}
