package io.kvasir.archive.format;

/// An archive object that is missing, corrupt or cannot be decrypted. Retries do not help.
public final class CorruptArchiveException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CorruptArchiveException(String object, String problem) {
        super("archive object " + object + " " + problem);
    }
}
