package io.kvasir.proto;

import io.kvasir.model.cluster.Level;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.Index;
import io.kvasir.proto.v1.UpdateTableRequest;

/// The lowest cluster level that supports everything in a table request.
public final class RequiredLevel {
    private RequiredLevel() {}

    public static Level of(CreateTableRequest request) {
        if (createsVectorIndex(request)) {
            return Level.VECTOR_INDEXES;
        }
        if (request.getSettings().hasResourcePolicy()) {
            return Level.RESOURCE_POLICIES;
        }
        if (request.getSettings().hasThroughput()
                || request.getIndexesList().stream().anyMatch(Index::hasThroughput)) {
            return Level.THROUGHPUT_SETTINGS;
        }
        return of(
                request.getIndexesCount() > 0 || request.hasStream(),
                request.getSettings().getTimeToLiveAttribute());
    }

    public static Level of(UpdateTableRequest request) {
        if (createsVectorIndex(request)) {
            return Level.VECTOR_INDEXES;
        }
        if (request.hasResourcePolicyChange()) {
            return Level.RESOURCE_POLICIES;
        }
        if (request.hasStreamTagChange()) {
            return Level.STREAM_TAGS;
        }
        if (request.getThroughputChangesCount() > 0
                || request.getIndexChangesList().stream()
                        .anyMatch(change -> change.getCreate().hasThroughput())) {
            return Level.THROUGHPUT_SETTINGS;
        }
        return of(
                request.getIndexChangesCount() > 0 || request.hasStreamChange(),
                request.getTimeToLiveAttribute());
    }

    public static boolean createsVectorIndex(CreateTableRequest request) {
        return request.getIndexesList().stream().anyMatch(Index::hasVector);
    }

    public static boolean createsVectorIndex(UpdateTableRequest request) {
        return request.getIndexChangesList().stream()
                .anyMatch(change -> change.getCreate().hasVector());
    }

    private static Level of(boolean hasIndexOrStream, String timeToLiveAttribute) {
        if (hasIndexOrStream) {
            return Level.INDEXES;
        }
        return timeToLiveAttribute.isEmpty() ? Level.FIRST : Level.TABLE_RULES;
    }
}
