package io.kvasir.routing;

import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import java.util.function.Supplier;

/// The access checks of one request. A router's data plane authorizes item requests by itself, but
/// cannot see which attributes a PartiQL statement selects.
public interface Guard {
    String DONE = "done";

    /// Checks nothing. A data plane with access control rejects callers that have this guard.
    Guard NONE = (statement, name, lookup) -> lookup.get();

    /// Authorizes a statement and returns its table.
    ///
    /// @param lookup finds the table, and may block
    /// @throws io.kvasir.model.error.RequestFailedException if the statement is denied
    Table authorize(Statement statement, TableName name, Supplier<Table> lookup);

    /// The caller's name; empty if it is not a known user.
    default String userName() {
        return "";
    }

    /// The client's IP address; empty if it is unknown.
    default String address() {
        return "";
    }

    /// Returns the guard for a part of this request that has an outcome of its own, such as a
    /// statement of a batch.
    default Guard part() {
        return this;
    }

    /// Audits the outcome.
    ///
    /// @param outcome [#DONE], or the name of the error
    default void end(String outcome) {}

    /// A guard like [#NONE] that knows the client's address.
    record Open(String address) implements Guard {
        @Override
        public Table authorize(Statement statement, TableName name, Supplier<Table> lookup) {
            return lookup.get();
        }
    }
}
