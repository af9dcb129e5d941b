package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.CreateRegionTokenResponse;
import io.kvasir.proto.v1.LinkRegionResponse;
import io.kvasir.proto.v1.LinkedRegionsGrpc;
import io.kvasir.router.region.RegionLinker;
import java.util.Optional;

/// The kvasir.v1.LinkedRegions service.
///
/// @param linker empty in a separate router
public record LinkedRegionsService(Optional<RegionLinker> linker, CallDispatcher dispatcher)
        implements BindableService {
    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(LinkedRegionsGrpc.getServiceDescriptor(), dispatcher)
                .blocking(
                        LinkedRegionsGrpc.getCreateRegionTokenMethod(),
                        (request, caller) ->
                                CreateRegionTokenResponse.newBuilder()
                                        .setToken(
                                                enabled()
                                                        .createToken(
                                                                request.getValidSeconds(),
                                                                request.getRegion(),
                                                                caller))
                                        .build())
                .blocking(
                        LinkedRegionsGrpc.getRevokeRegionTokensMethod(),
                        (_, _) -> {
                            enabled().revokeTokens();
                            return enabled().list();
                        })
                .blocking(
                        LinkedRegionsGrpc.getLinkRegionMethod(),
                        (request, _) ->
                                LinkRegionResponse.newBuilder()
                                        .setRegion(
                                                enabled()
                                                        .link(
                                                                request.getToken(),
                                                                request.getRegion()))
                                        .build())
                .blocking(
                        LinkedRegionsGrpc.getUnlinkRegionMethod(),
                        (request, _) -> enabled().unlink(request.getRegion(), request.getForce()))
                .blocking(LinkedRegionsGrpc.getListRegionsMethod(), (_, _) -> enabled().list())
                .build();
    }

    private RegionLinker enabled() {
        return linker.orElseThrow(() ->
                new RequestFailedException(
                        ErrorCode.PRECONDITION_FAILED,
                        "this cluster has separate servers, whose routers list other regions in the file `regions`; see docs/GLOBAL-TABLES.md"));
    }
}
