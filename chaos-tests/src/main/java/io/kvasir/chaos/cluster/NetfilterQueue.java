package io.kvasir.chaos.cluster;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.function.IntConsumer;

/// A binding of a Linux netfilter queue in one network namespace. Packets that a rule sends there
/// wait in the kernel until they are released by id. Confined to one thread, which enters the
/// namespace permanently.
final class NetfilterQueue implements AutoCloseable {
    private static final int AF_NETLINK = 16;
    private static final int SOCK_RAW = 3;
    private static final int NETLINK_NETFILTER = 12;
    private static final int CLONE_NEWNET = 0x4000_0000;
    private static final int MSG_DONTWAIT = 0x40;
    private static final short POLLIN = 1;
    private static final short NLM_F_REQUEST = 1;
    private static final short NLM_F_ACK = 4;
    private static final short NLMSG_ERROR = 2;
    private static final int QUEUES = 3 << 8;
    private static final int PACKET = QUEUES;
    private static final int VERDICT = QUEUES | 1;
    private static final int CONFIG = QUEUES | 2;
    private static final int CONFIG_COMMAND = 1;
    private static final int CONFIG_PARAMETERS = 2;
    private static final int CONFIG_LENGTH_MAX = 3;
    private static final int PACKET_HEADER = 1;
    private static final int VERDICT_HEADER = 2;
    private static final byte COMMAND_BIND = 1;
    private static final byte COPY_META = 1;
    private static final int ACCEPT = 1;
    private static final int HEADER_BYTES = 20;
    private static final int ATTRIBUTE_BYTES = 4;
    private static final int RECEIVED_BYTES_MAX = 1 << 16;
    private static final int PACKETS_MAX = 1 << 16;
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private static final Linker LINKER = Linker.nativeLinker();
    private static final MethodHandle OPEN = function("open", JAVA_INT, ADDRESS, JAVA_INT);
    private static final MethodHandle CLOSE = function("close", JAVA_INT, JAVA_INT);
    private static final MethodHandle SETNS = function("setns", JAVA_INT, JAVA_INT, JAVA_INT);
    private static final MethodHandle SOCKET =
            function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
    private static final MethodHandle PPOLL =
            function("ppoll", JAVA_INT, ADDRESS, JAVA_LONG, ADDRESS, ADDRESS);
    private static final MethodHandle SEND =
            function("send", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);
    private static final MethodHandle RECV =
            function("recv", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment received = arena.allocate(RECEIVED_BYTES_MAX);
    private final MemorySegment sent = arena.allocate(64);
    private final MemorySegment pollfd = arena.allocate(JAVA_INT, 2);
    private final MemorySegment timespec = arena.allocate(JAVA_LONG, 2);
    private final int socket;
    private final byte number;

    /// @throws IOException if a system call fails
    NetfilterQueue(Path namespace, byte number) throws IOException {
        this.number = number;
        socket = entered(namespace);
        pollfd.asByteBuffer().order(ByteOrder.nativeOrder()).putInt(socket).putShort(POLLIN);
        request(CONFIG_COMMAND, new byte[] {COMMAND_BIND, 0, 0, 0});
        request(CONFIG_PARAMETERS, new byte[] {0, 0, 0, 0, COPY_META});
        request(CONFIG_LENGTH_MAX, ByteBuffer.allocate(4).putInt(PACKETS_MAX).array());
    }

    private int entered(Path namespace) throws IOException {
        try {
            int file = (int) OPEN.invokeExact(arena.allocateFrom(namespace.toString()), 0);
            if (file < 0) {
                throw new IOException("cannot open " + namespace);
            }
            int status = (int) SETNS.invokeExact(file, CLONE_NEWNET);
            int closed = (int) CLOSE.invokeExact(file);
            int made = (int) SOCKET.invokeExact(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER);
            if (status != 0 || closed != 0 || made < 0) {
                throw new IOException("cannot queue packets in " + namespace);
            }
            return made;
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    private void request(int attribute, byte[] value) throws IOException {
        send(CONFIG, (short) (NLM_F_REQUEST | NLM_F_ACK), attribute, value);
        ByteBuffer response = receive(NANOS_PER_SECOND);
        int error =
                response.remaining() >= HEADER_BYTES && response.getShort(4) == NLMSG_ERROR
                        ? response.getInt(16)
                        : -1;
        if (error != 0) {
            throw new IOException("cannot create a netfilter queue: error " + error);
        }
    }

    /// Waits for packets, at most for the given time.
    ///
    /// @param arrived called with the id of each packet
    void take(long waitNanos, IntConsumer arrived) {
        ByteBuffer all = receive(waitNanos);
        int at = 0;
        while (at + HEADER_BYTES <= all.limit()) {
            int length = all.getInt(at);
            if (length < HEADER_BYTES || at + length > all.limit()) {
                return;
            }
            if (all.getShort(at + 4) == PACKET) {
                packet(all, at + HEADER_BYTES, at + length, arrived);
            }
            at += padded(length);
        }
    }

    private static void packet(ByteBuffer all, int from, int end, IntConsumer arrived) {
        int at = from;
        while (at + ATTRIBUTE_BYTES <= end) {
            int length = Short.toUnsignedInt(all.getShort(at));
            if (length < ATTRIBUTE_BYTES) {
                return;
            }
            if (all.getShort(at + 2) == PACKET_HEADER) {
                arrived.accept(networkOrder(all.getInt(at + ATTRIBUTE_BYTES)));
            }
            at += padded(length);
        }
    }

    void letGo(int packet) {
        send(
                VERDICT,
                NLM_F_REQUEST,
                VERDICT_HEADER,
                ByteBuffer.allocate(8).putInt(ACCEPT).putInt(packet).array());
    }

    private void send(int type, short flags, int attribute, byte[] value) {
        int length = HEADER_BYTES + padded(ATTRIBUTE_BYTES + value.length);
        sent.fill((byte) 0);
        ByteBuffer message = sent.asByteBuffer().order(ByteOrder.nativeOrder());
        message.putInt(length).putShort((short) type).putShort(flags);
        // The header ends with the queue number, in big-endian order.
        message.position(HEADER_BYTES - 1).put(number);
        message.putShort((short) (ATTRIBUTE_BYTES + value.length)).putShort((short) attribute);
        message.put(value);
        try {
            long _ = (long) SEND.invokeExact(socket, sent, (long) length, 0);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns an empty buffer if nothing arrived. Waits with `ppoll`, because a socket's own
    /// timeout is rounded up to the kernel's tick of up to 10 ms.
    private ByteBuffer receive(long waitNanos) {
        timespec.setAtIndex(JAVA_LONG, 1, Math.clamp(waitNanos, 0, NANOS_PER_SECOND - 1));
        try {
            int _ = (int) PPOLL.invokeExact(pollfd, 1L, timespec, MemorySegment.NULL);
            long bytes =
                    (long) RECV.invokeExact(socket, received, received.byteSize(), MSG_DONTWAIT);
            return received.asByteBuffer()
                    .order(ByteOrder.nativeOrder())
                    .limit((int) Math.max(0, bytes));
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    private static int networkOrder(int value) {
        return ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN
                ? value
                : Integer.reverseBytes(value);
    }

    private static int padded(int bytes) {
        return (bytes + 3) & ~3;
    }

    @SuppressWarnings("restricted") // The tool does what only the system can do.
    private static MethodHandle function(
            String name, ValueLayout result, ValueLayout... arguments) {
        return LINKER.downcallHandle(
                LINKER.defaultLookup().find(name).orElseThrow(),
                FunctionDescriptor.of(result, arguments));
    }

    @Override
    public void close() {
        try {
            int _ = (int) CLOSE.invokeExact(socket);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        } finally {
            arena.close();
        }
    }
}
