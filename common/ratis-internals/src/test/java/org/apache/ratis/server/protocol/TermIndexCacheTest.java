package org.apache.ratis.server.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TermIndexCacheTest {
    @Test
    void positionsStayEqualButAreNoLongerRetained() {
        TermIndex before = TermIndex.valueOf(3, 7);
        assertThat(TermIndex.valueOf(3, 7)).as("Ratis's own behaviour").isSameAs(before);

        TermIndexCache.disable();

        TermIndex after = TermIndex.valueOf(3, 7);
        assertThat(after).isEqualTo(before).hasSameHashCodeAs(before);
        assertThat(TermIndex.valueOf(3, 7)).isNotSameAs(after);
        assertThat(TermIndex.valueOf(4, 7).getTerm()).isEqualTo(4);
    }
}
