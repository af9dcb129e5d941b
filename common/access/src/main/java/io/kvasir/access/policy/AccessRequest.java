package io.kvasir.access.policy;

import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// One action on one resource, with the values of its condition keys.
public final class AccessRequest {
    /// The value of `aws:UserAgent` in the console.
    public static final String CONSOLE_AGENT = "kvasir-console";

    final Account account;
    final Instant now;
    final boolean isPrefix;
    final Account renamed;
    final Collection<String> regions;
    final Map<ConditionKey, List<String>> values;
    final Set<ConditionKey> unknown;
    final Set<ConditionKey> every;
    final Map<String, String> resourceTags;
    final Map<String, String> requestTags;
    private final String action;
    private final String resource;

    private AccessRequest(Builder builder) {
        account = builder.account;
        renamed = builder.renamed;
        regions = builder.regions;
        now = builder.now;
        isPrefix = builder.isPrefix;
        values = builder.values.clone();
        unknown = builder.unknown.clone();
        every = builder.every.clone();
        resourceTags = builder.resourceTags;
        requestTags = builder.requestTags;
        action = builder.action;
        resource = builder.resource;
    }

    /// @param action one of [Actions]; any other is denied
    /// @param resource an ARN, or `*` for an action without a resource
    public static Builder builder(Account account, String action, String resource, Instant now) {
        return new Builder(account, action, resource, now);
    }

    public String action() {
        return action;
    }

    public String resource() {
        return resource;
    }

    /// A builder of an [AccessRequest]. Keys that it is not given are absent.
    public static final class Builder {
        private final Account account;
        private final String action;
        private final String resource;
        private final Instant now;
        private final EnumMap<ConditionKey, List<String>> values =
                new EnumMap<>(ConditionKey.class);
        private final EnumSet<ConditionKey> unknown = EnumSet.noneOf(ConditionKey.class);
        private final EnumSet<ConditionKey> every = EnumSet.noneOf(ConditionKey.class);
        private Map<String, String> resourceTags = Map.of();
        private Map<String, String> requestTags = Map.of();
        private boolean isPrefix;
        private Account renamed;
        private Collection<String> regions = List.of();

        private Builder(Account account, String action, String resource, Instant now) {
            this.account = account;
            this.renamed = account;
            this.action = action;
            this.resource = resource;
            this.now = now;
        }

        public Builder with(ConditionKey key, String value) {
            return with(key, List.of(value));
        }

        public Builder with(ConditionKey key, Collection<String> all) {
            values.put(key, List.copyOf(all));
            return this;
        }

        /// Declares that the request has every possible value of a key. A scan, for example, reads
        /// all partition keys.
        public Builder every(ConditionKey key) {
            every.add(key);
            return this;
        }

        /// Declares that the values of these keys are not known. Conditions on them are decided in
        /// the caller's favour. A denial then holds for any values, but an allowed request may
        /// still be denied once they are known.
        public Builder unknown(ConditionKey... keys) {
            Collections.addAll(unknown, keys);
            return this;
        }

        /// Declares that the request reaches every resource that starts with its ARN, without the
        /// final `*`. An exception for any of them then applies to the whole request.
        public Builder prefix() {
            isPrefix = true;
            return this;
        }

        /// Gives the request's region and account a second name, which they will have after a
        /// restart. A Deny applies if it names either, and spares what it excepts under either.
        public Builder renamedTo(Account next) {
            renamed = next;
            return this;
        }

        /// Declares that all these regions serve the same resource. A statement that withholds its
        /// ARN in one of them then withholds it in all.
        public Builder servedIn(Collection<String> all) {
            regions = all;
            return this;
        }

        public Builder resourceTags(Map<String, String> tags) {
            resourceTags = tags;
            return this;
        }

        /// Also sets `aws:TagKeys`.
        public Builder requestTags(Map<String, String> tags) {
            requestTags = tags;
            return with(ConditionKey.TAG_KEYS, tags.keySet());
        }

        public AccessRequest build() {
            return new AccessRequest(this);
        }
    }
}
