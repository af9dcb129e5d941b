package io.kvasir.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ValueGeneratorTest {
    @Test
    void allTenTypesAppear() {
        Seeds.each(
                5,
                seed -> {
                    ValueGenerator values = new ValueGenerator(seed.random("values"));
                    TreeSet<String> types = new TreeSet<>();
                    for (int i = 0; i < 500; i++) {
                        types.add(values.value(2).typeName());
                    }
                    assertThat(types).hasSize(10);
                });
    }
}
