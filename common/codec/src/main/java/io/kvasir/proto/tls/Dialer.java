package io.kvasir.proto.tls;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import java.util.function.BiFunction;

/// Channel credentials that also decide where an address leads, and whose key must respond there.
/// gRPC rejects them unless they pass through [#channel], so no channel can bypass them.
public abstract class Dialer extends ChannelCredentials {
    protected abstract ChannelCredentials credentials(String address);

    protected abstract NameResolver.Factory resolver(String address);

    @Override
    public final ChannelCredentials withoutBearerTokens() {
        return this;
    }

    /// Begins a channel to a `host:port`. With ordinary credentials, DNS resolves the host.
    ///
    /// @param forTarget such as `NettyChannelBuilder::forTarget`
    @SuppressWarnings("deprecation") // The alternative is a registry for the whole process.
    public static <B extends ManagedChannelBuilder<?>> B channel(
            String address,
            ChannelCredentials credentials,
            BiFunction<String, ChannelCredentials, B> forTarget) {
        // A target is a URI, whose path cannot have the brackets of an IPv6 address.
        String target = "dns:///" + address.replace("[", "%5B").replace("]", "%5D");
        if (!(credentials instanceof Dialer dialer)) {
            return forTarget.apply(target, credentials);
        }
        B builder = forTarget.apply(target, dialer.credentials(address));
        builder.nameResolverFactory(dialer.resolver(address));
        return builder;
    }
}
