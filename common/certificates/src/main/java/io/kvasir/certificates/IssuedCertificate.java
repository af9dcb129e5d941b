package io.kvasir.certificates;

import java.nio.file.Path;

/// The PEM files of a certificate, its private key and the authority that signed it.
public record IssuedCertificate(Path certificate, Path key, Path authority) {}
