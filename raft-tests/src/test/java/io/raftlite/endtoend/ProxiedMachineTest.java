package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.driver.ReplicaDriver;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import io.raftlite.typed.TypedMachine;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;

class ProxiedMachineTest {

    static class Echo extends TypedMachine<Long, Long, Long> {

        @Override
        protected Long apply(Long command) {
            return command;
        }

        @Override
        protected Long state() {
            return 0L;
        }

        @Override
        protected void restore(Long state) {}
    }

    @Test
    void a_machine_behind_an_aspect_of_spring_is_refused_at_the_start() {
        ProxyFactory aspects = new ProxyFactory(new Echo());
        aspects.setProxyTargetClass(true);
        Echo proxy = (Echo) aspects.getProxy();
        NodeConfig config = NodeConfig.builder(
                        "echo", "A", Map.of("A", URI.create("http://127.0.0.1:" + FreePorts.next())))
                .inMemory()
                .build();

        assertThatThrownBy(() -> RaftNode.start(config, proxy))
                .hasMessageContaining("is a proxy")
                .hasMessageContaining("@Timed");
        assertThatThrownBy(() -> ReplicaDriver.builder("A", List.of("A"), proxy))
                .hasMessageContaining("is a proxy");
    }
}
