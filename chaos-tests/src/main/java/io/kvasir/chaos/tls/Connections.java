package io.kvasir.chaos.tls;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.transport.Credentials;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.node.Network;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// The source of all client connections of a run. They use plain text until [#useTls], so that one
/// workload and one history span a TLS rollout. Callers close what they get.
public final class Connections implements Network, AutoCloseable {
    private final List<Switchable<?>> clients = new ArrayList<>();
    private @Nullable Tls tls;
    private Optional<Credentials> user = Optional.empty();

    /// @param files the source of `router`
    record Tls(
            TlsFiles files, TlsMaterial router, TlsMaterial member, List<String> controlPlanes) {}

    /// An HTTP client and the scheme of its URLs.
    public record Http(HttpClient client, String scheme) {}

    /// A Java client of routers.
    public Switchable<KvasirClient> client(KvasirClient.Builder builder) {
        return client(builder, user);
    }

    /// @param caller empty for a client without credentials
    public Switchable<KvasirClient> client(
            KvasirClient.Builder builder, Optional<Credentials> caller) {
        KvasirClient.Builder named =
                caller.map(key -> builder.credentials(key.accessKeyId(), key.secret()))
                        .orElse(builder);
        return add(
                named::build,
                secure -> named.tls(secure.files().authority().orElseThrow()).build(),
                KvasirClient::close);
    }

    /// A Java client in direct mode. With TLS, it gets the map from the control planes.
    public Switchable<KvasirClient> directClient(KvasirClient.Builder builder) {
        return add(
                builder.direct()::build,
                secure ->
                        withTls(builder.direct().endpoints(secure.controlPlanes()), secure.files()),
                KvasirClient::close);
    }

    private static KvasirClient withTls(KvasirClient.Builder builder, TlsFiles files) {
        return builder.tls(files.authority().orElseThrow())
                .certificate(files.certificate().orElseThrow(), files.key().orElseThrow())
                .build();
    }

    public Switchable<Http> http(HttpClient.Builder builder) {
        return add(
                () -> new Http(builder.build(), "http"),
                secure -> new Http(builder.sslContext(trusting(secure.router())).build(), "https"),
                http -> http.client().shutdownNow());
    }

    private static SSLContext trusting(TlsMaterial material) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {material.trustManager()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot create a TLS context", e);
        }
    }

    /// A channel with gRPC's defaults to a node or a control plane.
    ///
    /// @param role the caller's role, once TLS is in use
    public ManagedChannel channel(String address, Role role) {
        return channel(
                role,
                credentials -> NettyChannelBuilder.forTarget("dns:///" + address, credentials));
    }

    private ManagedChannel channel(
            Role role, Function<ChannelCredentials, NettyChannelBuilder> builder) {
        Function<Tls, TlsMaterial> material = role == Role.MEMBER ? Tls::member : Tls::router;
        return new SwitchableChannel(
                add(
                        () -> builder.apply(TlsMaterial.PLAIN_TEXT).build(),
                        secure -> builder.apply(material.apply(secure).memberCredentials()).build(),
                        ManagedChannel::shutdown));
    }

    @Override
    public ManagedChannel connect(String address) {
        return channel(Role.ROUTER, credentials -> RoutingCore.channel(address, credentials));
    }

    @Override
    public void after(long nanos, Runnable task) {
        CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run).execute(task);
    }

    private synchronized <T> Switchable<T> add(
            Supplier<T> plain, Function<Tls, T> secure, Consumer<T> closer) {
        if (tls != null) {
            return new Switchable<>(secure.apply(tls), secure, closer);
        }
        Switchable<T> client = new Switchable<>(plain.get(), secure, closer);
        clients.add(client);
        return client;
    }

    /// Makes later clients of routers authenticate as this user. Requires TLS.
    public void authenticate(Credentials key) {
        user = Optional.of(key);
    }

    public Optional<Credentials> user() {
        return user;
    }

    /// Gives a `kvasir` command the certificate and the access key of these connections, if any.
    public synchronized void lendTo(ProcessBuilder command) {
        if (tls != null) {
            TlsFiles files = tls.files();
            command.command().add("--tls-authority=" + files.authority().orElseThrow());
            command.command().add("--tls-certificate=" + files.certificate().orElseThrow());
            command.command().add("--tls-key=" + files.key().orElseThrow());
        }
        user.ifPresent(key -> {
            command.environment().put("KVASIR_ACCESS_KEY_ID", key.accessKeyId());
            command.environment().put("KVASIR_SECRET_ACCESS_KEY", key.secret());
        });
    }

    /// Sends all further requests over TLS. Called at most once.
    public synchronized void useTls(TlsFiles router, TlsFiles member, List<String> controlPlanes) {
        Tls loaded =
                new Tls(router, TlsMaterial.load(router), TlsMaterial.load(member), controlPlanes);
        tls = loaded;
        clients.forEach(client -> client.useTls(loaded));
    }

    /// Closes the clients that [#useTls] replaced, once their requests have ended.
    public synchronized void closePlain() {
        clients.forEach(Switchable::closePlain);
    }

    @Override
    public synchronized void close() {
        if (tls != null) {
            tls.router().close();
            tls.member().close();
        }
    }
}
