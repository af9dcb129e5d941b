package io.kvasir.bench.servers;

import io.kvasir.bench.store.DynamoDbHttpStore;
import io.kvasir.bench.store.DynamoDbStore;
import io.kvasir.bench.store.HttpEndpoint;
import io.kvasir.bench.store.Store;
import io.kvasir.launcher.ServerProcess.Role;
import java.util.List;
import java.util.function.Function;

/// Kvasir's DynamoDB endpoint on a router.
///
/// @param client creates a client for the endpoint
record DynamoDbTarget(String name, KvasirServers servers, Function<HttpEndpoint, Store> client)
        implements Target {
    static DynamoDbTarget sdk(KvasirServers servers) {
        return new DynamoDbTarget(
                servers.variant().of("kvasir-dynamodb"), servers, DynamoDbStore::connect);
    }

    static DynamoDbTarget http(KvasirServers servers) {
        return new DynamoDbTarget(
                servers.variant().of("kvasir-dynamodb-http"), servers, DynamoDbHttpStore::connect);
    }

    static DynamoDbTarget http2(KvasirServers servers) {
        return new DynamoDbTarget(
                servers.variant().of("kvasir-dynamodb-http2"),
                servers,
                DynamoDbHttpStore::connectHttp2);
    }

    @Override
    public void start() {
        servers.start();
    }

    @Override
    public List<Long> pids() {
        return servers.pids(Role.values());
    }

    @Override
    public void checkRunning() {
        servers.checkRunning();
    }

    @Override
    public Store connect() {
        return client.apply(servers.dynamoDb());
    }

    @Override
    public boolean sharesDataWith(Target other) {
        return other instanceof DynamoDbTarget endpoint && endpoint.servers == servers;
    }

    @Override
    public boolean split(int partitions) throws InterruptedException {
        Partitions.split(servers, DynamoDbStore.ITEMS, partitions);
        return true;
    }

    @Override
    public void stop() {
        servers.stop();
    }
}
