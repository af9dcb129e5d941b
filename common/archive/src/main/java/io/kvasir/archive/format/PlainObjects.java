package io.kvasir.archive.format;

/// The rule of a [BackupStore] for unencrypted objects, which every writer of the archive can make.
public interface PlainObjects {
    PlainObjects SEALED = () -> false;
    PlainObjects ALL = () -> true;

    /// Whether a store with a key reads those that no [Seal] lists.
    boolean acceptsUnsealed();

    /// Runs before and after a store without a key writes an object, and throws to fail the write.
    default void checkWrite(String name) {}
}
