package io.kvasir.router.dynamodb.operation;

/// The options that make the endpoint a local emulator for tests.
///
/// @param isolates whether each access key and region has its own tables
/// @param isLenient whether to store what only AWS can enforce: customer-managed keys, and any
///   conditions in resource policies
/// @param countsExactly whether `DescribeTable` counts the items of small tables
/// @param isTrial whether the router belongs to `kvasir dev` or `kvasir local`
public record Emulation(
        boolean isolates, boolean isLenient, boolean countsExactly, boolean isTrial) {
    public static final Emulation NONE = new Emulation(false, false, false, false);

    /// Whether a router without users stores resource policies, although it ignores them.
    public boolean storesPolicies() {
        return isLenient || isTrial;
    }
}
