package io.raftlite.common;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Resolves host names, with results that are at most a few seconds old. A node that moves keeps its name, but gets a
 * new address.
 *
 * <p>Java caches results for 30 seconds or for the life of the process, which can only be changed for the whole
 * program. But the cache distinguishes upper and lower case, and DNS does not. So every two seconds, names are spelled
 * differently. There are only 32 spellings, so the cache stays small even if it keeps everything.
 */
public final class ShortCacheDns {
    /** Resolves host names through Java's cache. */
    @FunctionalInterface
    public interface Resolver {
        List<InetAddress> lookup(String host) throws UnknownHostException;
    }

    /** Is loaded by the first lookup. */
    private static final class FirstLookup {
        static final long NANOS = System.nanoTime();
    }

    private static final long SPELLING_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int LETTERS = 5;

    private final Resolver dns;
    private final LongSupplier nanoTime;

    public ShortCacheDns(Resolver dns, LongSupplier nanoTime) {
        this.dns = dns;
        this.nanoTime = nanoTime;
    }

    /**
     * Returns the nanoseconds since the first call in this process. With this clock, the first lookups spell a name as it is. So they
     * join those that the program has started just before, as the command line does, instead of waiting for DNS a second time.
     */
    static long sinceFirstLookup() {
        long firstNanos = FirstLookup.NANOS;
        return System.nanoTime() - firstNanos;
    }

    public List<InetAddress> lookup(String host) throws UnknownHostException {
        try {
            List<InetAddress> found = new ArrayList<>();
            for (InetAddress address : dns.lookup(spell(host, nanoTime.getAsLong() / SPELLING_NANOS))) {
                found.add(named(host, address));
            }
            return found;
        } catch (UnknownHostException strict) {
            // The name may come from a source that distinguishes upper and lower case.
            return dns.lookup(host);
        }
    }

    /** Returns the address with the name as the caller knows it, for error messages. */
    private static InetAddress named(String host, InetAddress address) throws UnknownHostException {
        boolean hasScope = address instanceof Inet6Address six && six.getScopeId() != 0;
        return hasScope ? address : InetAddress.getByAddress(host, address.getAddress());
    }

    /** Converts those of the first few letters to upper case whose bit is set. */
    private static String spell(String host, long bits) {
        StringBuilder spelled = new StringBuilder(host);
        int letters = 0;
        for (int i = 0; i < host.length() && letters < LETTERS; i++) {
            if (Character.isLetter(host.charAt(i))) {
                if ((bits >> letters & 1) == 1) {
                    spelled.setCharAt(i, Character.toUpperCase(host.charAt(i)));
                }
                letters++;
            }
        }
        return spelled.toString();
    }
}
