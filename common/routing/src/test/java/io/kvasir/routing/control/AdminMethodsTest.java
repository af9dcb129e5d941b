package io.kvasir.routing.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.kvasir.proto.v1.BackupAdminGrpc;
import io.kvasir.proto.v1.BackupsGrpc;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.ConfigurationGrpc;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.LinkedRegionsGrpc;
import io.kvasir.proto.v1.LoadGrpc;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.RegionsGrpc;
import io.kvasir.proto.v1.TablesGrpc;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AdminMethodsTest {
    private static final List<MethodDescriptor<?, ?>> UNARY =
            Stream.of(
                            TablesGrpc.getServiceDescriptor(),
                            LoadGrpc.getServiceDescriptor(),
                            ClusterGrpc.getServiceDescriptor(),
                            MaintenanceGrpc.getServiceDescriptor(),
                            ConfigurationGrpc.getServiceDescriptor(),
                            BackupAdminGrpc.getServiceDescriptor(),
                            MachinesGrpc.getServiceDescriptor(),
                            LinkedRegionsGrpc.getServiceDescriptor(),
                            BackupsGrpc.getServiceDescriptor(),
                            RegionsGrpc.getServiceDescriptor())
                    .flatMap(service -> service.getMethods().stream())
                    .filter(method -> method.getType() == MethodDescriptor.MethodType.UNARY)
                    .toList();

    @Test
    void readsAreExactlyTheMethodsThatDescribeListCheckOrGet() {
        assertThat(AdminMethods.READS)
                .hasSameElementsAs(
                        UNARY.stream()
                                .map(MethodDescriptor::getFullMethodName)
                                .filter(name -> name.matches(".*/(Describe|List|Check|Get).*"))
                                .toList());
    }

    @Test
    void anyOtherMethodIsAWrite() {
        assertThat(AdminMethods.isWrite(TablesGrpc.getListTablesMethod())).isFalse();
        assertThat(AdminMethods.isWrite(TablesGrpc.getDeleteTableMethod())).isTrue();
        assertThat(AdminMethods.isWrite(DataGrpc.getPutItemMethod())).isTrue();
    }
}
