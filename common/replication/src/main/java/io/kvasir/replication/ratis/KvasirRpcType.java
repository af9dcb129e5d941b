package io.kvasir.replication.ratis;

import io.kvasir.replication.ratis.leader.FollowerTap;
import io.kvasir.replication.ratis.leader.FollowerTaps;
import io.kvasir.replication.ratis.leader.StreamLogAppender;
import io.kvasir.replication.ratis.transport.ElectionCalls;
import io.kvasir.replication.ratis.transport.PeerChannels;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.CodeInjectionForTesting;

/// Ratis's gRPC transport with Kvasir's log appender, which observes follower responses, and
/// Kvasir's channels. Ratis instantiates it by class name.
public final class KvasirRpcType implements RpcType {
    private static final String CHANNELS = "kvasir.channels";

    /// Sets the source of outgoing connections. [PeerGuard] prepares the incoming ones.
    static void setChannels(Parameters parameters, PeerChannels channels) {
        parameters.put(CHANNELS, channels, PeerChannels.class);
    }

    @Override
    public String name() {
        return KvasirRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new TappedFactory(parameters);
    }

    private static final class TappedFactory extends GrpcFactory {
        private final Parameters parameters;

        TappedFactory(Parameters parameters) {
            super(parameters);
            this.parameters = parameters;
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            PeerChannels channels = parameters.getNonNull(CHANNELS, PeerChannels.class);
            GrpcServices.Customizer guard = GrpcConfigKeys.Server.servicesCustomizer(parameters);
            GrpcServices.Customizer tapped =
                    (plain, types) -> {
                        var builder = guard.customize(plain, types);
                        CodeInjectionForTesting.execute(
                                PeerChannels.SERVING, channels, null, builder);
                        return builder;
                    };
            return new ElectionCalls(
                    server,
                    GrpcServicesImpl.newBuilder().setServer(server).setCustomizer(tapped).build(),
                    channels);
        }

        @Override
        public LogAppender newLogAppender(
                RaftServer.Division division, LeaderState leadership, FollowerInfo follower) {
            FollowerTaps taps = ((StateMachineAdapter) division.getStateMachine()).followers();
            FollowerTap tap =
                    new FollowerTap(division, leadership, follower, taps, System.nanoTime());
            StreamLogAppender appender = new StreamLogAppender(division, tap, follower, taps);
            tap.attach(appender);
            taps.add(tap);
            return appender;
        }
    }
}
