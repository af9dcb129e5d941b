package io.kvasir.bench.counts;

import java.util.random.RandomGenerator;

/// A client of one API, which performs each [Operation] on random items and blocks until it ends.
interface Calls {
    String SELECT = "SELECT * FROM %s WHERE k = ? AND p = ?";
    String UPDATE = "UPDATE %s SET n = n + 1 WHERE k = ? AND p = ?";

    enum Api {
        DYNAMODB,
        GRPC
    }

    void perform(Operation operation, Tables tables, RandomGenerator random) throws Exception;
}
