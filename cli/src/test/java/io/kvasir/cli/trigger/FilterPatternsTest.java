package io.kvasir.cli.trigger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FilterPatternsTest {
    private static final JsonNode RECORD =
            StrictJson.parse(
                    """
                    {"name": "Bolt*M8", "size": 5, "n": "7", "none": null, "ip": "10.0.0.7", "tags": ["a", "b"],
                     "image": {"x.y": {"BOOL": true}, "L": [{"k": 1, "v": 2}, {"k": 3, "v": 4, "w": {"S": "x"}}]}}
                    """);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"name":["Nut","Bolt*M8"],"size":[5.0]}               | {"name":["Bolt*M8"],"size":["5"]}
                    {"none":[null]}                                       | {"absent":[null]}
                    {"tags":["b"]}                                        | {"tags":["c"]}
                    {"image.x.y":{"BOOL":[true]}}                         | {"image":{"x.y":{"BOOL":["true"]}}}
                    {"image":{"L":{"k":[3],"v":[4]}}}                     | {"image":{"L":{"k":[1],"v":[4]}}}
                    {"absent":{"S":[{"exists":false}]}}                   | {"none":[{"exists":false}]}
                    {"image":{"L":{"z":[{"exists":false}]}}}              | {"image":{"L":{"w":{"S":[{"exists":false}]}}}}
                    {"image.L":{"k":[1],"z":[{"exists":false}]}}          | {"image.L":{"k":[1],"w.S":[{"exists":false}]}}
                    {"image.L":{"w.S":[{"exists":false},"x"]}}            | {"image.L":{"$or":[{"k":[9]},{"w.S":[{"exists":false}]}]}}
                    {"tags":[{"exists":true}]}                            | {"image":[{"exists":true}]}
                    {"name":[{"prefix":{"equals-ignore-case":"bo"}}]}     | {"name":[{"prefix":"bo"}]}
                    {"name":[{"suffix":"M8"}]}                            | {"name":[{"suffix":"a Bolt*M8"}]}
                    {"name":[{"equals-ignore-case":"BOLT*m8"}]}           | {"name":[{"equals-ignore-case":"bolt"}]}
                    {"name":[{"wildcard":"B*\\\\*M*"}]}                   | {"name":[{"wildcard":"B?lt*"}]}
                    {"ip":[{"cidr":"10.0.0.0/24"}]}                       | {"name":[{"cidr":"10.0.0.0/24"}]}
                    {"size":[{"numeric":[">",0,"<=",5]}]}                 | {"size":[{"numeric":[">=",0,"<",5]}]}
                    {"n":["7"]}                                           | {"n":[{"numeric":["=",7]}]}
                    {"size":[{"anything-but":[4,6]}]}                     | {"absent":[{"anything-but":4}]}
                    {"name":[{"anything-but":{"prefix":"N"}}]}            | {"name":[{"anything-but":{"suffix":["7","8"]}}]}
                    {"$or":[{"size":[1]},{"tags":["a"]}]}                 | {"$or":[{"size":[1]},{"tags":["c"]}]}
                    {"Filters":[{"Pattern":"{\\"size\\":[5]}"}]}          | {"Filters":[{"Pattern":"{\\"size\\":[6]}"}]}
                    """)
    void matchesAsLambdaDoes(String matching, String other) {
        assertThat(FilterPatterns.anyOf(List.of(other)).test(RECORD)).isFalse();
        assertThat(FilterPatterns.anyOf(List.of(other, matching)).test(RECORD)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "{}",
                "[]",
                "{'a':'b'}",
                "{'a':[]}",
                "{'a':[[1]]}",
                "{'a':[{}]}",
                "{'a':[{'like':'b'}]}",
                "{'a':[{'exists':1}]}",
                "{'a':[{'numeric':['!',1]}]}",
                "{'a':[{'numeric':['<']}]}",
                "{'$or':[1]}",
                "{'Filters':[]}"
            })
    void rejectsInvalidPattern(String pattern) {
        assertThatThrownBy(() -> FilterPatterns.anyOf(List.of(pattern.replace('\'', '"'))))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageStartingWith("--filter");
    }
}
