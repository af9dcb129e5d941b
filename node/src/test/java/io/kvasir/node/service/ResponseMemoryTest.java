package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.stub.ServerCallStreamObserver;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.runtime.limit.MemoryLimit;
import org.junit.jupiter.api.Test;

class ResponseMemoryTest {
    private static final int LARGE = 1_000_000;

    private final ResponseMemory unsent = new ResponseMemory(new MemoryLimit(LARGE));

    /// A fake call whose end the test triggers.
    private static final class Caller extends ServerCallStreamObserver<String> {
        private Runnable onClose;
        private Runnable onCancel;
        private boolean cancelled;

        @Override
        public boolean isCancelled() {
            return cancelled;
        }

        @Override
        public void setOnCloseHandler(Runnable handler) {
            onClose = handler;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {
            onCancel = handler;
        }

        @Override
        public void setCompression(String compression) {}

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean enable) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void onNext(String value) {}

        @Override
        public void onError(Throwable thrown) {}

        @Override
        public void onCompleted() {}
    }

    private void assertFull() {
        assertThatThrownBy(() -> unsent.reservation(new Caller()).take(LARGE))
                .isInstanceOfSatisfying(
                        RejectedException.class,
                        rejection ->
                                assertThat(rejection.error().getCode())
                                        .isEqualTo(ErrorCode.THROTTLED.number()));
    }

    @Test
    void reservesMemoryUntilResponseIsSent() {
        Caller first = new Caller();
        unsent.reservation(first).take(LARGE);
        assertFull();
        unsent.reservation(new Caller()).take(1000);

        first.onClose.run();

        unsent.reservation(new Caller()).take(LARGE);
        assertFull();
    }

    @Test
    void releasesMemoryOfCancelledCallOnce() {
        Caller gone = new Caller();
        ResponseMemory.Reservation reservation = unsent.reservation(gone);
        gone.cancelled = true;
        gone.onCancel.run();
        reservation.take(LARGE);
        gone.onClose.run();

        unsent.reservation(new Caller()).take(LARGE);
        assertFull();
    }

    @Test
    void stopsBuildingAResponseThatExceedsTheBudgetAndReleasesItsItems() {
        int[] items = new int[1];

        assertThatThrownBy(() ->
                        unsent.whileBuilding(added -> {
                            for (; items[0] < 100; items[0]++) {
                                added.accept(LARGE);
                            }
                            return items;
                        }))
                .isInstanceOf(RejectedException.class);

        assertThat(items[0]).isOne();
        unsent.take(LARGE);
    }
}
