package io.kvasir.routing;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.request.WriteReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Blocking operations on the tables in which routers keep their own state.
public final class SystemTables {
    private static final long POLL_MILLIS = 20;

    private SystemTables() {}

    /// Creates a table unless it exists, and waits until it serves.
    public static void create(TableAdmin tables, TableName name, KeySchema keys, Caller caller) {
        boolean exists = false;
        while (true) {
            try {
                DataPlane.await(tables.serving(name, caller));
                return;
            } catch (RequestFailedException e) {
                if (e.code() != ErrorCode.TABLE_NOT_FOUND
                        || caller.deadline().timeRemaining(TimeUnit.MILLISECONDS) < POLL_MILLIS) {
                    throw e;
                }
            }
            try {
                if (exists) {
                    Thread.sleep(POLL_MILLIS);
                } else {
                    DataPlane.await(tables.create(name, keys, caller));
                }
            } catch (RequestFailedException e) {
                if (e.code() != ErrorCode.TABLE_ALREADY_EXISTS
                        && e.code() != ErrorCode.TABLE_IN_USE) {
                    throw e;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new RequestFailedException(
                        ErrorCode.UNAVAILABLE, "interrupted while " + name + " was being created");
            }
            exists = true;
        }
    }

    /// Reads all pages. A table that does not exist has no items.
    ///
    /// @param pages reads the page after a key
    public static List<Item> items(Function<Optional<Item>, CompletableFuture<Page>> pages) {
        List<Item> items = new ArrayList<>();
        Optional<Item> next = Optional.empty();
        do {
            Page page;
            try {
                page = DataPlane.await(pages.apply(next));
            } catch (RequestFailedException e) {
                if (e.code() == ErrorCode.TABLE_NOT_FOUND) {
                    return List.of();
                }
                throw e;
            }
            page.items().forEach(each -> items.add(each.item()));
            next = page.lastEvaluatedKey();
        } while (next.isPresent());
        return items;
    }

    /// A conditional write with a token, so that a retry returns the first outcome.
    public static WriteOptions onceIf(
            String condition, Map<String, String> names, Map<String, AttributeValue> values) {
        return WriteOptions.DEFAULT
                .withCondition(condition, new Substitutions(names, values))
                .withClientRequestToken(UUID.randomUUID().toString());
    }

    /// Waits for a conditional write, and returns whether its condition held.
    public static boolean isApplied(CompletableFuture<WriteReply> write) {
        try {
            DataPlane.await(write);
            return true;
        } catch (RequestFailedException e) {
            if (e.code() == ErrorCode.CONDITION_FAILED) {
                return false;
            }
            throw e;
        }
    }
}
