package io.raftlite.client.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.text.Json;
import io.raftlite.common.Invisible;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.Content;
import java.util.Optional;

/** The part of {@link FastPath} for a scan without options. It prints what {@link ScanCommand} would, if that is one page of plain lines. */
final class FastScan {
    private FastScan() {}

    static String path(String prefix) {
        return ApiRoute.KEYS_PATH + "?limit=" + ScanCommand.PAGE_SIZE + "&prefix=" + StoreRequests.encode(prefix);
    }

    /** Returns the lines of a page; empty if it is not the only one, or if a value needs an error or a note. */
    static Optional<String> output(JsonObject page, Terminal terminal) {
        if (!(page.get("items") instanceof JsonArray items) || Json.has(page, "next")) {
            return Optional.empty();
        }
        StringBuilder lines = new StringBuilder();
        for (JsonElement element : items) {
            if (!(element instanceof JsonObject item) || !Json.has(item, Content.TEXT_FIELD)) {
                return Optional.empty();
            }
            String line = KeyLines.key(Json.string(item, "key")) + "=" + Json.string(item, Content.TEXT_FIELD);
            if (LineBreakNote.isNeeded(line)) {
                return Optional.empty();
            }
            lines.append(terminal.isOutputTerminal() ? Invisible.inLine(line) : line)
                    .append('\n');
        }
        return Optional.of(lines.toString());
    }
}
