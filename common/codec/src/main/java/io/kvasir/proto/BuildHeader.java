package io.kvasir.proto;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import java.util.Optional;

/// The header with which routers, direct clients and other regions name the level of their build.
/// The cluster level does not wait for them, so a server rejects those below [Level#MINIMUM].
/// Releases up to 0.6.0 send no header.
public final class BuildHeader {
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("kvasir-build-level", Metadata.ASCII_STRING_MARSHALLER);

    /// Adds the header to all calls.
    public static final ClientInterceptor SENDER = sender();

    private BuildHeader() {}

    private static ClientInterceptor sender() {
        Metadata headers = new Metadata();
        headers.put(KEY, Level.OF_BUILD.toString());
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /// @param caller the subject of the error message
    /// @return empty if the caller's build is supported, or unknown
    public static Optional<StatusRuntimeException> rejection(Metadata headers, String caller) {
        return Optional.ofNullable(headers.get(KEY))
                .filter(level -> level.matches("\\d{1,9}"))
                .filter(level -> Integer.parseInt(level) < Level.MINIMUM.value())
                .map(level -> tooOld(caller));
    }

    /// The rejection of a caller whose build is below the minimum level.
    public static StatusRuntimeException tooOld(String caller) {
        return Errors.toStatus(
                RequestFailure.of(
                        ErrorCode.PRECONDITION_FAILED,
                        caller
                                + " is too old; upgrade it to "
                                + Level.MINIMUM_RELEASE
                                + " or later"));
    }
}
