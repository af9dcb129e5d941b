package io.kvasir.client;

import io.kvasir.client.transport.Connector;
import io.kvasir.client.transport.DirectTransport;
import io.kvasir.client.transport.Endpoints;
import io.kvasir.client.transport.PortCheckingTransport;
import io.kvasir.client.transport.RouterTransport;
import io.kvasir.client.transport.Transport;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;

/// A factory for the transport to one region.
final class Transports {
    private Transports() {}

    static Transport open(ClientConfig config, Connector.Settings security) {
        Endpoints.rejectUrls(config.endpoints());
        Connector connector =
                config.direct() ? Connector.direct(security) : Connector.toRouters(security);
        try {
            return new PortCheckingTransport(
                    transport(config, connector), config.endpoints(), connector);
        } catch (RuntimeException e) {
            connector.close();
            throw e;
        }
    }

    private static Transport transport(ClientConfig config, Connector connector) {
        if (!config.direct()) {
            return new RouterTransport(config.endpoints(), connector::channel, System::nanoTime);
        }
        RoutingConfig routing =
                RoutingConfig.of(config.endpoints())
                        .withCredentials(connector.channelCredentials());
        return new DirectTransport(RoutingCore.start(routing, RoutingEvents.NONE));
    }
}
