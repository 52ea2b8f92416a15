package io.raftlite.bootstrap;

import io.raftlite.EntryId;
import java.util.Map;

/**
 * What a member may do about the recoveries of its own disk. Its node decides that before the member starts.
 *
 * @param isHeld whether the member serves nothing, because the members that it left out may still serve
 * @param givesProof whether other nodes may learn that this disk was recovered
 * @param binding the {@link BindingProof.Survivor#stamp} for each former cluster id whose members the proof binds
 * @hidden
 */
public record OwnRecovery(boolean isHeld, boolean givesProof, Map<String, EntryId> binding) {

    /** The state of a member that has asked nobody, so that its proof can be overruled. */
    public static final OwnRecovery UNCHECKED = new OwnRecovery(false, true, Map.of());

    public static final OwnRecovery HELD = new OwnRecovery(true, false, Map.of());
    public static final OwnRecovery DRILL = new OwnRecovery(false, false, Map.of());

    public OwnRecovery {
        binding = Map.copyOf(binding);
    }
}
