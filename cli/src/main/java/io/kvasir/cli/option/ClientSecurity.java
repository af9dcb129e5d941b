package io.kvasir.cli.option;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.transport.Connector;
import io.kvasir.client.transport.Credentials;
import io.kvasir.client.transport.WebIdentity;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.tls.TlsFiles;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The TLS settings and credentials of a command, from flags, the environment or a context.
public record ClientSecurity(Map<Part, String> parts) {
    public static final ClientSecurity NONE = new ClientSecurity(Map.of());

    /// The parts that identify a caller to routers. They all come from the same source.
    private static final List<Part> CALLER =
            List.of(Part.ACCESS_KEY, Part.SECRET, Part.SESSION_TOKEN, Part.ROLE, Part.TOKEN_FILE);

    /// One security setting. Its environment variable has a different name from the servers' own,
    /// because a command may run in a server's environment. The constant's name is stored in the
    /// contexts file.
    public enum Part {
        TLS("KVASIR_ENDPOINT_TLS"),
        AUTHORITY("KVASIR_ENDPOINT_AUTHORITY"),
        CERTIFICATE("KVASIR_ENDPOINT_CERTIFICATE"),
        KEY("KVASIR_ENDPOINT_KEY"),
        ACCESS_KEY("KVASIR_ACCESS_KEY_ID"),
        SECRET("KVASIR_SECRET_ACCESS_KEY"),
        SESSION_TOKEN("KVASIR_SESSION_TOKEN"),
        ROLE("KVASIR_ROLE_ARN"),
        TOKEN_FILE("KVASIR_WEB_IDENTITY_TOKEN_FILE");

        private final String variable;

        Part(String variable) {
            this.variable = variable;
        }
    }

    public ClientSecurity {
        Map<Part, String> copy = new EnumMap<>(Part.class);
        copy.putAll(parts);
        parts = Collections.unmodifiableMap(copy);
        if (parts.containsKey(Part.CERTIFICATE) != parts.containsKey(Part.KEY)) {
            throw new InvalidArgumentException(
                    "set both --tls-certificate and --tls-key, or both %s and %s"
                            .formatted(Part.CERTIFICATE.variable, Part.KEY.variable));
        }
        if (parts.containsKey(Part.ACCESS_KEY) != parts.containsKey(Part.SECRET)) {
            throw new InvalidArgumentException(
                    "set both %s and %s".formatted(Part.ACCESS_KEY.variable, Part.SECRET.variable));
        }
        if (parts.containsKey(Part.ROLE) != parts.containsKey(Part.TOKEN_FILE)) {
            throw new InvalidArgumentException(
                    "set both %s and %s".formatted(Part.ROLE.variable, Part.TOKEN_FILE.variable));
        }
        if (parts.containsKey(Part.SESSION_TOKEN) && !parts.containsKey(Part.ACCESS_KEY)) {
            throw new InvalidArgumentException(
                    "%s requires %s"
                            .formatted(Part.SESSION_TOKEN.variable, Part.ACCESS_KEY.variable));
        }
        if (parts.containsKey(Part.ROLE) && parts.containsKey(Part.ACCESS_KEY)) {
            throw new InvalidArgumentException(
                    "set only one of %s and %s"
                            .formatted(Part.ROLE.variable, Part.ACCESS_KEY.variable));
        }
    }

    static ClientSecurity ofEnvironment(Map<String, String> environment) {
        Map<Part, String> parts = new EnumMap<>(Part.class);
        for (Part part : Part.values()) {
            String value = environment.getOrDefault(part.variable, "").strip();
            if (!value.isEmpty()) {
                parts.put(part, value);
            }
        }
        parts.remove(Part.TLS, "false");
        if (!parts.getOrDefault(Part.TLS, "true").equals("true")) {
            throw new InvalidArgumentException(
                    "%s is '%s'; expected true or false"
                            .formatted(Part.TLS.variable, parts.get(Part.TLS)));
        }
        return new ClientSecurity(parts);
    }

    /// The settings with which the owner of a machine's directory calls its router.
    public static ClientSecurity ofOwner(MachineDirectory machine) {
        Map.Entry<String, String> key = machine.ownerKey();
        return new ClientSecurity(
                Map.of(
                        Part.AUTHORITY,
                        machine.authorities().toString(),
                        Part.ACCESS_KEY,
                        key.getKey(),
                        Part.SECRET,
                        key.getValue()));
    }

    /// Keeps a child process from inheriting the variables that identify this command.
    public static ProcessBuilder withoutCredentials(ProcessBuilder child) {
        for (Part part : new Part[] {Part.CERTIFICATE, Part.KEY}) {
            child.environment().remove(part.variable);
        }
        CALLER.forEach(part -> child.environment().remove(part.variable));
        return child;
    }

    /// Adds the settings of `defaults` that are missing here.
    public ClientSecurity or(ClientSecurity defaults) {
        Map<Part, String> all = new EnumMap<>(Part.class);
        all.putAll(defaults.parts);
        if (CALLER.stream().anyMatch(parts::containsKey)) {
            CALLER.forEach(all::remove);
        }
        all.putAll(parts);
        return new ClientSecurity(all);
    }

    public ClientSecurity with(Credentials credentials) {
        return new ClientSecurity(
                        Map.of(
                                Part.ACCESS_KEY,
                                credentials.accessKeyId(),
                                Part.SECRET,
                                credentials.secret()))
                .or(this);
    }

    public boolean usesTls() {
        return parts.containsKey(Part.TLS)
                || parts.containsKey(Part.AUTHORITY)
                || parts.containsKey(Part.CERTIFICATE);
    }

    public Optional<Path> file(Part part) {
        return Optional.ofNullable(parts.get(part)).map(Path::of);
    }

    public Optional<Credentials> credentials() {
        String secret = parts.getOrDefault(Part.SECRET, "");
        String token = parts.getOrDefault(Part.SESSION_TOKEN, "");
        return Optional.ofNullable(parts.get(Part.ACCESS_KEY))
                .map(id ->
                        token.isEmpty()
                                ? new Credentials(id, secret)
                                : Credentials.ofSession(id, secret, token));
    }

    private Optional<WebIdentity> webIdentity() {
        return file(Part.TOKEN_FILE)
                .map(file -> new WebIdentity(parts.getOrDefault(Part.ROLE, ""), file));
    }

    public KvasirClient.Builder applyTo(KvasirClient.Builder plain) {
        KvasirClient.Builder tls =
                usesTls() ? file(Part.AUTHORITY).map(plain::tls).orElseGet(plain::tls) : plain;
        KvasirClient.Builder mutual =
                file(Part.CERTIFICATE)
                        .map(file -> tls.certificate(file, file(Part.KEY).orElseThrow()))
                        .orElse(tls);
        return credentials()
                .map(key -> mutual.credentials(key.accessKeyId(), key.secret()))
                .or(() -> webIdentity().map(web -> mutual.webIdentity(web.role(), web.tokenFile())))
                .orElse(mutual);
    }

    /// The same settings, for gRPC calls without a [KvasirClient].
    public Connector.Settings connector() {
        TlsFiles files = new TlsFiles(file(Part.CERTIFICATE), file(Part.KEY), file(Part.AUTHORITY));
        return new Connector.Settings(
                usesTls() ? Optional.of(files) : Optional.empty(), credentials(), webIdentity());
    }

    /// Omits the secret.
    @Override
    public String toString() {
        return (usesTls() ? "TLS" : "plain text")
                + (parts.containsKey(Part.ACCESS_KEY) ? " as " + parts.get(Part.ACCESS_KEY) : "");
    }
}
