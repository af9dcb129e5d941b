package io.kvasir.router.dynamodb.operation;

/// The options that make the endpoint a local emulator for tests.
///
/// @param isolates whether each access key and region has its own tables
/// @param isLenient whether to store what only AWS can enforce: customer-managed keys, and any
///   conditions in resource policies
/// @param countsExactly whether `DescribeTable` counts the items of small tables
public record Emulation(boolean isolates, boolean isLenient, boolean countsExactly) {
    public static final Emulation NONE = new Emulation(false, false, false);
}
