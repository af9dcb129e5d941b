package io.kvasir.runtime.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateChoiceTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({
        "*.example.net, db.example.net, true, true",
        "*.example.net, old.example.net, false, false",
        "*.example.net, n1.example.net, false, false",
        "*.example.net, a.b.example.net, false, false",
        "old.example.net, OLD.example.net, true, true",
        "n1.example.net, n1.example.net, true, false",
        "db.example.net, other.example.net, false, false"
    })
    void choosesByTheRequestedName(String custom, String asked, boolean onHttp, boolean onGrpc)
            throws Exception {
        TlsMaterial cluster = material("cluster", "n1.example.net", "old.example.net");
        TlsMaterial company = material("company", custom);

        assertThat(new CertificateChoice(cluster, company, false).isCustom(asked))
                .isEqualTo(onHttp);
        assertThat(new CertificateChoice(cluster, company, true).isCustom(asked)).isEqualTo(onGrpc);
    }

    private TlsMaterial material(String name, String... hosts) throws Exception {
        TlsFiles files = TestKeys.write(directory, name, "EC", 256, hosts);
        return TlsMaterial.loadIgnoringDates(files);
    }
}
