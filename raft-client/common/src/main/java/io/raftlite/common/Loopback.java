package io.raftlite.common;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** The addresses that only this machine reaches. A cluster on them is a trial, and any other gets the safe defaults. */
public final class Loopback {
    private Loopback() {}

    /** Returns whether a host, or an interface to listen on, can only be this machine. */
    public static boolean includes(String host) {
        // Only literal addresses count: what a name resolves to may change.
        if (!host.contains(":") && !host.matches("[0-9.]+")) {
            return host.equals("localhost");
        }
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException none) {
            return false;
        }
    }
}
