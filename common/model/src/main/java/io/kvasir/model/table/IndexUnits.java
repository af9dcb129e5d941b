package io.kvasir.model.table;

/// The cost of a write in one secondary index, in write units by DynamoDB's rules.
///
/// @param index the index's name
/// @param vectorBytes the cost in a vector index, which consumes no units; 0 for other indexes
public record IndexUnits(String index, Index.Scope scope, double units, int vectorBytes) {
    public IndexUnits(String index, Index.Scope scope, double units) {
        this(index, scope, units, 0);
    }
}
