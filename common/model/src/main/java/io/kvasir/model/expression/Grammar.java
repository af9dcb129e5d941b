package io.kvasir.model.expression;

/// The syntax and limits that apply to an expression, according to who wrote it.
public enum Grammar {
    /// An expression parameter of a request, with DynamoDB's syntax and limits.
    PARAMETER,
    /// A translation of legacy parameters or PartiQL. It may nest sums, use conditions as operands,
    /// and have any number of operators.
    TRANSLATED
}
