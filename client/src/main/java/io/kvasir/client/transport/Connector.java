package io.kvasir.client.transport;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.Errors;
import io.kvasir.proto.tls.Dialer;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A factory of a client's channels, with its TLS files and credentials.
public final class Connector implements AutoCloseable {
    /// Fits a batch get of 16 MB plus its encoding overhead.
    public static final int MESSAGE_BYTES_MAX = 128 * 1024 * 1024;

    static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /// The security settings of a client.
    ///
    /// @param tls empty for plain text
    /// @param webIdentity an alternative to `credentials`
    public record Settings(
            Optional<TlsFiles> tls,
            Optional<Credentials> credentials,
            Optional<WebIdentity> webIdentity) {
        public static final Settings PLAIN =
                new Settings(Optional.empty(), Optional.empty(), Optional.empty());

        public Settings withAuthority(Optional<Path> authority) {
            TlsFiles files = tls.orElse(TlsFiles.NONE);
            return with(new TlsFiles(files.certificate(), files.key(), authority));
        }

        public Settings withCertificate(Path certificate, Path key) {
            return with(
                    new TlsFiles(
                            Optional.of(certificate),
                            Optional.of(key),
                            tls.flatMap(TlsFiles::authority)));
        }

        public Settings withCredentials(Credentials key) {
            return new Settings(tls, Optional.of(key), Optional.empty());
        }

        public Settings withWebIdentity(WebIdentity identity) {
            return new Settings(tls, Optional.empty(), Optional.of(identity));
        }

        private boolean authenticates() {
            return credentials.isPresent() || webIdentity.isPresent();
        }

        private Settings with(TlsFiles files) {
            return new Settings(Optional.of(files), credentials, webIdentity);
        }
    }

    private final Optional<TlsMaterial> material;
    private final ChannelCredentials channelCredentials;
    private final Settings settings;

    private Connector(Optional<TlsMaterial> material, boolean direct, Settings settings) {
        this.material = material;
        this.channelCredentials =
                material.map(tls -> direct ? tls.memberCredentials() : tls.credentials())
                        // Loading TlsMaterial would initialize logging, which slows short commands.
                        .orElseGet(InsecureChannelCredentials::create);
        this.settings = settings;
    }

    /// @throws InvalidArgumentException if a file is invalid, or there are credentials without TLS
    public static Connector toRouters(Settings settings) {
        if (settings.authenticates() && settings.tls().isEmpty()) {
            throw new InvalidArgumentException(
                    "credentials are sent only over TLS; " + Endpoints.ENABLE_TLS);
        }
        // An unreadable token file fails here, instead of at the first request.
        settings.webIdentity().ifPresent(WebIdentity::request);
        return new Connector(settings.tls().map(TlsMaterial::load), false, settings);
    }

    /// @throws InvalidArgumentException if there are credentials, or TLS without a valid
    ///   certificate
    public static Connector direct(Settings settings) {
        if (settings.authenticates()) {
            throw new InvalidArgumentException(
                    "direct mode takes no credentials: it bypasses the routers, which enforce policies");
        }
        if (settings.tls().filter(files -> files.certificate().isEmpty()).isPresent()) {
            throw new InvalidArgumentException(
                    "direct mode with TLS requires a client certificate with the role router");
        }
        return new Connector(
                settings.tls().map(files -> TlsMaterial.load(files, Role.ROUTER)), true, settings);
    }

    public ChannelCredentials channelCredentials() {
        return channelCredentials;
    }

    /// Creates a channel to one `host:port`, which the caller must shut down.
    public ManagedChannel channel(String endpoint) {
        return builder(endpoint)
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .maxInboundMetadataSize(Errors.TRAILERS_BYTES_MAX)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS)
                .build();
    }

    /// Returns a channel builder with gRPC's default limits. Its transport is `grpc-netty` or
    /// `grpc-netty-shaded`, whichever is on the class path.
    public ManagedChannelBuilder<?> builder(String endpoint) {
        ManagedChannelBuilder<?> builder =
                Dialer.<ManagedChannelBuilder<?>>channel(
                                endpoint, channelCredentials, Grpc::newChannelBuilder)
                        .directExecutor();
        if (settings.credentials().isPresent()) {
            Metadata headers = new Metadata();
            headers.put(AUTHORIZATION, settings.credentials().get().authorization());
            builder.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
        }
        settings.webIdentity()
                .ifPresent(identity ->
                        builder.intercept(
                                new SessionInterceptor(identity, InstantSource.system())));
        return builder;
    }

    /// Stops reloading the TLS files.
    @Override
    public void close() {
        material.ifPresent(TlsMaterial::close);
    }
}
