package io.topgun.node.placement;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** The node of a coordinator, and references to the regions of other nodes, which are not there. */
final class Regions implements AutoCloseable {
    final ActorTestKit kit = ActorTestKit.create("topgun", ConfigFactory.parseString("""
            pekko.actor.provider = remote
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
            """));
    final ExtendedActorSystem system = (ExtendedActorSystem) Adapter.toClassic(kit.system());

    ActorRef of(int node) {
        return system.provider().resolveActorRef(SeenNodes.address(node) + "/system/sharding/partition#" + node);
    }

    @Override
    public void close() {
        kit.shutdownTestKit();
    }
}
