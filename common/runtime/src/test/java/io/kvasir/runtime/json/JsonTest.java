package io.kvasir.runtime.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DayOfWeek;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonTest {
    @Test
    void keepsTheFormOfEachType() {
        List<Object> values =
                List.of(
                        "\"",
                        true,
                        1,
                        Long.MAX_VALUE,
                        2.0,
                        0.1f,
                        DayOfWeek.MONDAY,
                        Json.NULL,
                        Map.of("k", List.of()),
                        Json.raw("{ }"));

        assertThat(Json.of(values).text())
                .isEqualTo(
                        "[\"\\\"\",true,1,9223372036854775807,2.0,0.1,\"MONDAY\",null,{\"k\":[]},{ }]");
    }

    @Test
    void keepsMemberOrderAndOmitsAbsentMembers() {
        Json object =
                Json.object()
                        .put("z", "")
                        .putIf(false, "a", 1)
                        .putIfPresent("b", Optional.empty())
                        .putUnlessEmpty("c", "")
                        .putUnlessEmpty("d", List.of())
                        .putAll(Json.object().putIfPresent("y", Optional.of(0)));

        assertThat(object.text()).isEqualTo("{\"z\":\"\",\"y\":0}");
    }

    @Test
    void rejectsATypeWithoutJsonForm() {
        assertThatThrownBy(() -> Json.object().put("a", Optional.of(1)))
                .hasMessage("no JSON form for java.util.Optional");
    }
}
