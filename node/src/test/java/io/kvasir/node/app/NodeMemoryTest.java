package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.node.app.NodeConfig.Memory;
import io.kvasir.runtime.settings.Settings;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeMemoryTest {
    private static final long MB = 1 << 20;

    /// The rows of the table in docs/SETTINGS.md.
    @ParameterizedTest
    @CsvSource({
        "1, 512, 256, 96, 64",
        "4, 1024, 1748, 655, 64",
        "16, 4096, 7892, 1024, 128",
        "64, 8192, 40660, 1024, 256"
    })
    void derivesCachesFromMemory(int gb, long heap, long cache, long buffer, long items) {
        Memory memory = memory(heap, Map.of("memory", gb + "GB"));
        assertThat(memory.blockCacheBytes() / MB).isEqualTo(cache);
        assertThat(memory.writeBufferBytes() / MB).isEqualTo(buffer);
        assertThat(memory.itemCacheBytes() / MB).isEqualTo(items);
    }

    @Test
    void explicitSizesWin() {
        assertThat(memory(512, Map.of("block-cache", "2MB", "item-cache", "0")))
                .isEqualTo(new Memory(2 * MB, MB, 0));
        assertThat(memory(512, Map.of("memory", "1GB", "write-buffer", "256MB")))
                .isEqualTo(new Memory(256 * MB, 256 * MB, 64 * MB));
    }

    @Test
    void largerHeapLeavesLessForTheBlockCache() {
        assertThat(memory(2048, Map.of()).blockCacheBytes()).isEqualTo(724 * MB);
    }

    @Test
    void rejectsTooLittleMemory() {
        assertThatThrownBy(() -> memory(512, Map.of("memory", "100MB")))
                .hasMessage("memory is 104857600 bytes; it must be at least 1GB");
    }

    private static Memory memory(long heapMb, Map<String, String> flags) {
        return Memory.from(
                Settings.load(Optional.empty(), Map.of(), flags), 4096 * MB, heapMb * MB);
    }
}
