package io.kvasir.router.region;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.RegionCard;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;

/// The checks of the cards that arrive from other clusters.
public final class RegionCards {
    static final int ROUTERS_MAX = 32;

    /// The cards of all links must fit into the cluster's secrets.
    private static final int BYTES_MAX = 16_000;

    private RegionCards() {}

    static void requireName(String region) {
        if (!RegionsFile.isName(region)) {
            throw new InvalidArgumentException(
                    "the region is '"
                            + ErrorText.value(region)
                            + "'; a linked region is named with 1 to 32 characters of a-z, 0-9 and '-'");
        }
    }

    /// Whether the text is a `host:port` for which gRPC can build a channel.
    public static boolean isAddress(String text) {
        try {
            return RegionsFile.isAddress(text) && new URI("//" + text).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    static boolean isValid(RegionCard card) {
        return RegionsFile.isName(card.getRegion())
                && card.getSerializedSize() <= BYTES_MAX
                && card.getRoutersCount() > 0
                && card.getRoutersCount() <= ROUTERS_MAX
                && addresses(card).stream().allMatch(RegionCards::isAddress);
    }

    /// Returns a card that can be stored as that of a link.
    static RegionCard checked(RegionCard card) {
        if (!isValid(card) || card.getSecretHashesCount() == 0) {
            throw new InvalidArgumentException(
                    "the other region's card needs a name, a secret and 1 to %d addresses, in at most %d bytes"
                            .formatted(ROUTERS_MAX, BYTES_MAX));
        }
        return card;
    }

    /// Several routers have the same address if they are behind a load balancer.
    static List<String> addresses(RegionCard card) {
        return card.getRoutersList().stream()
                .map(RegionCard.Router::getAddress)
                .distinct()
                .toList();
    }
}
