package io.kvasir.bench.process;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/// A reader of the heap bytes that JVMs on this computer have allocated. It attaches to them, so it
/// works with every release. Its connections end with the JVMs.
public final class ServerAllocation {
    private final List<ThreadMXBean> servers = new ArrayList<>();

    @SuppressWarnings("BanJNDI") // The address is that of the benchmark's own server.
    public ServerAllocation(Collection<Long> pids) throws IOException, AttachNotSupportedException {
        for (long pid : pids) {
            VirtualMachine jvm = VirtualMachine.attach(Long.toString(pid));
            try {
                JMXServiceURL address = new JMXServiceURL(jvm.startLocalManagementAgent());
                servers.add(
                        ManagementFactory.getPlatformMXBean(
                                JMXConnectorFactory.connect(address).getMBeanServerConnection(),
                                ThreadMXBean.class));
            } finally {
                jvm.detach();
            }
        }
    }

    /// The sum since the JVMs started, including threads that have ended.
    public long bytes() {
        return servers.stream().mapToLong(ThreadMXBean::getTotalThreadAllocatedBytes).sum();
    }
}
