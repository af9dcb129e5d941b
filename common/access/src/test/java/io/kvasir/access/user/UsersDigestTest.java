package io.kvasir.access.user;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsersDigestTest {
    private static final String FILE =
            """
            {"users": {"ann": {"keys": [{"id": "key-1", "secret": "SECRET-0123456789"}], "policies": {"p":
              {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}}},
              "bob": {}, "eve": {},
              "cy": {"keys": [{"id": "cy-1", "secret": "6f1ed002ab5595859014ebf0951522d9e3b0c442"}]}},
             "roles": {"reader": {"users": ["ann"]}},
             "issuers": {"i": {"url": "https://id.example", "keysUrl": "https://id.example/SECRET"}},
             "console": {"issuer": "i", "clientId": "c", "clientSecret": "SECRET", "url": "https://c.example"},
             "sessionKeys": ["session-0123456789-0123456789-0123456789"]}
            """;

    @Test
    void dependsOnNoShortSecretAndNoOrderOfMembers() {
        String other =
                FILE.replace("SECRET", "ANOTHER-ONE")
                        .replace("\"bob\": {}, \"eve\": {}", "\"eve\":{},\"bob\":{}");
        assertThat(Users.parse(other).digest()).isEqualTo(Users.parse(FILE).digest());
    }

    @ParameterizedTest
    @CsvSource({
        "bob, bea",
        "key-1, key-2",
        "6f1ed002, 7f1ed002",
        "session-0, session-1",
        "Allow, Deny",
        "reader, writer",
        "id.example, other.example"
    })
    void changesWithEverythingElse(String before, String after) {
        assertThat(Users.parse(FILE.replace(before, after)).digest())
                .isNotEqualTo(Users.parse(FILE).digest());
    }
}
