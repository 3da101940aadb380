package io.topgun.node.cluster;

import org.apache.pekko.remote.PriorityMessage;

/**
 * A parcel has come to the node of this address. Sent to a selection it goes with the heartbeats, so that it tells of the way there
 * whatever waits on the way back.
 */
record Receipt(String address) implements ClusterMessage, PriorityMessage {}
