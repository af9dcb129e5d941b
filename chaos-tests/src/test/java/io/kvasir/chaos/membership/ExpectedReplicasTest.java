package io.kvasir.chaos.membership;

import static io.kvasir.proto.v1.TableReplica.State.ACTIVE;
import static io.kvasir.proto.v1.TableReplica.State.CREATING;
import static io.kvasir.proto.v1.TableReplica.State.DELETING;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.membership.ExpectedReplicas.ExpectedState;
import io.kvasir.proto.v1.TableReplica.State;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExpectedReplicasTest {
    private static final Map<String, State> BOTH = Map.of("eu", ACTIVE, "us", ACTIVE);
    private static final Map<String, State> ONLY_EU = Map.of("eu", ACTIVE);
    private static final Map<String, State> ONLY_US = Map.of("us", ACTIVE);
    private static final Map<String, State> JOINING = Map.of("eu", ACTIVE, "us", CREATING);

    @Test
    void additionIsCompleteOnceAllListAllAsActive() {
        ExpectedReplicas replicas = expecting(ExpectedState.STAYS, ExpectedState.STAYS);
        assertThat(replicas.remaining(Map.of("eu", BOTH, "us", BOTH)))
                .contains(List.of("eu", "us"));
        assertThat(replicas.remaining(Map.of("eu", JOINING, "us", BOTH))).isEmpty();
        assertThat(replicas.remaining(Map.of("eu", ONLY_EU, "us", ONLY_US))).isEmpty();
        assertThat(replicas.remaining(Map.of("eu", BOTH))).isEmpty();
    }

    @Test
    void removalIsCompleteOnceTheTableIsGoneAndUnlisted() {
        ExpectedReplicas replicas = expecting(ExpectedState.STAYS, ExpectedState.REMOVED);
        assertThat(replicas.remaining(Map.of("eu", ONLY_EU))).contains(List.of("eu"));
        assertThat(replicas.remaining(Map.of("eu", ONLY_EU, "us", ONLY_US))).isEmpty();
        assertThat(replicas.remaining(Map.of("eu", Map.of("eu", ACTIVE, "us", DELETING))))
                .isEmpty();
    }

    @Test
    void regionsThatAllLeaveMayKeepTheirTablesUnlessDeleted() {
        Map<String, Map<String, State>> ordinary = Map.of("eu", ONLY_EU, "us", ONLY_US);
        assertThat(expecting(ExpectedState.REMOVED, ExpectedState.REMOVED).remaining(ordinary))
                .contains(List.of("eu", "us"));
        assertThat(expecting(ExpectedState.REMOVED, ExpectedState.DELETED).remaining(ordinary))
                .isEmpty();
        assertThat(expecting(ExpectedState.REMOVED, ExpectedState.DELETED).remaining(Map.of()))
                .contains(List.of());
    }

    @Test
    void forcedRemovalMayLeaveATableThatNobodyLists() {
        ExpectedReplicas replicas = expecting(ExpectedState.STAYS, ExpectedState.FORCED_OUT);
        assertThat(replicas.remaining(Map.of("eu", ONLY_EU, "us", BOTH))).contains(List.of("eu"));
        assertThat(replicas.remaining(Map.of("eu", BOTH, "us", BOTH))).isEmpty();
    }

    @Test
    void orphanMustBecomeActiveOnlyIfItIsListed() {
        ExpectedReplicas replicas = expecting(ExpectedState.STAYS, ExpectedState.ORPHANED);
        assertThat(replicas.remaining(Map.of("eu", ONLY_EU))).contains(List.of("eu"));
        assertThat(replicas.remaining(Map.of("eu", ONLY_EU, "us", JOINING)))
                .contains(List.of("eu"));
        assertThat(replicas.remaining(Map.of("eu", JOINING, "us", JOINING))).isEmpty();
        assertThat(replicas.remaining(Map.of("eu", BOTH, "us", BOTH)))
                .contains(List.of("eu", "us"));
    }

    private static ExpectedReplicas expecting(ExpectedState eu, ExpectedState us) {
        ExpectedReplicas replicas = new ExpectedReplicas();
        replicas.expect("eu", eu);
        replicas.expect("us", us);
        return replicas;
    }
}
