package io.kvasir.model.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskReserveTest {
    @Test
    void resumesOnlyWellAboveTheReserve() {
        DiskReserve reserve = DiskReserve.of(200L << 20);
        assertThat(reserve.pressure(49L << 20, DiskPressure.TIGHT)).isEqualTo(DiskPressure.FULL);
        assertThat(reserve.pressure(55L << 20, DiskPressure.TIGHT)).isEqualTo(DiskPressure.TIGHT);
        assertThat(reserve.pressure(55L << 20, DiskPressure.FULL)).isEqualTo(DiskPressure.FULL);
        assertThat(reserve.pressure(75L << 20, DiskPressure.FULL)).isEqualTo(DiskPressure.TIGHT);
    }

    @Test
    void largeDiskWithGigabytesFreeHasNoPressure() {
        assertThat(DiskReserve.of(4L << 40).pressure(4L << 30, DiskPressure.FULL))
                .isEqualTo(DiskPressure.NONE);
    }

    @Test
    void diskOfUnknownSizeHasNoPressure() {
        assertThat(DiskReserve.of(0).pressure(0, DiskPressure.NONE)).isEqualTo(DiskPressure.NONE);
    }
}
