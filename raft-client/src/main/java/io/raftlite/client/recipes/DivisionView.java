package io.raftlite.client.recipes;

import io.raftlite.client.KeyChange;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.protocol.ErrorCodes;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The keys of a {@link WorkDivision}, as a watch has reported them. Thread-safe.
 *
 * <pre>
 *   tenants/members/00000000000000000041 = 64 active host-7    the member 41, which expects 64 parts
 *   tenants/members/00000000000000000057 = 64 leaving host-8   gets no parts any more
 *   tenants/members/00000000000000000060 = 64 active,3 host-9  cannot take part 3 at present
 *   tenants/parts/0/00000000000000000043 = 41 host-7           the lock of part 0, with the token 43
 * </pre>
 */
final class DivisionView {
    private static final String TOKEN = "/00(\\d{18})";
    private static final Pattern MEMBER_KEY = Pattern.compile("/members" + TOKEN);
    private static final Pattern MEMBER =
            Pattern.compile("(\\d{1,9}) (active|leaving)((?:,\\d{1,9})*+) (.*)", Pattern.DOTALL);
    private static final Pattern PLACE_KEY = Pattern.compile("/parts/(\\d{1,9})" + TOKEN);
    private static final Pattern HOLDER = Pattern.compile("(\\d{1,18}) (.*)", Pattern.DOTALL);

    record Member(int parts, boolean isActive, Set<Integer> blocked, String instance) {
        String text() {
            String numbers = blocked.stream().map(part -> "," + part).collect(Collectors.joining());
            return parts + (isActive ? " active" : " leaving") + numbers + " " + instance;
        }

        private static Optional<Member> of(String text) {
            return match(MEMBER, text)
                    .map(found -> new Member(
                            Integer.parseInt(found.group(1)),
                            found.group(2).equals("active"),
                            Stream.of(found.group(3).split(",", -1))
                                    .skip(1)
                                    .map(Integer::valueOf)
                                    .collect(Collectors.toSet()),
                            found.group(4)));
        }
    }

    record Holder(long member, String instance) {
        String text() {
            return member + " " + instance;
        }

        static Optional<Holder> of(String text) {
            return match(HOLDER, text).map(found -> new Holder(Long.parseLong(found.group(1)), found.group(2)));
        }
    }

    private record PlaceKey(int part, long token) {}

    private final String name;
    private final NavigableMap<Long, Member> members = new ConcurrentSkipListMap<>();
    private final NavigableMap<PlaceKey, Holder> places =
            new ConcurrentSkipListMap<>(Comparator.comparingInt(PlaceKey::part).thenComparingLong(PlaceKey::token));

    DivisionView(String name) {
        this.name = name;
    }

    static String memberPrefix(String name) {
        return name + "/members/";
    }

    static String lockName(String name, int part) {
        return name + "/parts/" + part;
    }

    private static Optional<Matcher> match(Pattern pattern, String text) {
        return Optional.of(pattern.matcher(text)).filter(Matcher::matches);
    }

    /** Takes the change of any key below the name. */
    void apply(KeyChange change) {
        String key = change.key().substring(name.length());
        Optional<String> text = change.isBinary() ? Optional.empty() : change.value();
        match(MEMBER_KEY, key).ifPresent(found -> set(members, Long.valueOf(found.group(1)), text.flatMap(Member::of)));
        match(PLACE_KEY, key)
                .map(found -> new PlaceKey(Integer.parseInt(found.group(1)), Long.parseLong(found.group(2))))
                .ifPresent(place -> set(places, place, text.flatMap(Holder::of)));
    }

    private static <K, V> void set(Map<K, V> map, K key, Optional<V> value) {
        value.ifPresentOrElse(present -> map.put(key, present), () -> map.remove(key));
    }

    /** Fails if a member that has joined before this id has another number of parts. Its tasks may run until its key is gone. */
    void requireParts(int parts, long beforeId) {
        for (Member older : members.headMap(beforeId).values()) {
            if (older.parts != parts) {
                throw new Refused(
                        "the instance '" + older.instance + "' divides '" + name + "' into " + older.parts
                                + " parts, not " + parts + "; this instance takes none",
                        ErrorCodes.CONFLICT,
                        "use the same number everywhere. To change it, first stop all instances; one that was killed"
                                + " counts until its TTL is over");
            }
        }
    }

    /** Returns the members that should get parts by their ids, so the oldest first. */
    NavigableMap<Long, Member> activeMembers(int parts) {
        NavigableMap<Long, Member> active = new TreeMap<>();
        members.forEach(active::put);
        active.values().removeIf(member -> !member.isActive || member.parts != parts);
        return active;
    }

    /** Returns the member that holds the lock of each part, or {@link Assignment#NOBODY}. */
    long[] holders(int parts) {
        long[] holders = new long[parts];
        places.headMap(new PlaceKey(parts, 0)).forEach((place, holder) -> {
            if (holders[place.part] == Assignment.NOBODY) {
                holders[place.part] = holder.member;
            }
        });
        return holders;
    }

    Optional<String> owner(int part) {
        return Optional.ofNullable(places.ceilingEntry(new PlaceKey(part, 0)))
                .filter(first -> first.getKey().part == part)
                .map(first -> first.getValue().instance);
    }

    boolean hasPlace(int part, long token) {
        return places.containsKey(new PlaceKey(part, token));
    }
}
