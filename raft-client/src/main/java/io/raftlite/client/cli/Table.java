package io.raftlite.client.cli;

import io.raftlite.common.Invisible;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table whose columns are as wide as their widest cell, with smaller gaps if it would not fit on a terminal. */
final class Table {
    private static final int MAX_WIDTH = 80;
    private static final int SHORTEST_NAME = 6;

    private final List<List<String>> rows = new ArrayList<>();

    Table(String... titles) {
        row((Object[]) titles);
    }

    void row(Object... cells) {
        rows.add(Stream.of(cells)
                .map(String::valueOf)
                .map(Invisible::inLine)
                .collect(Collectors.toCollection(ArrayList::new)));
    }

    /** Removes the last column with this title. */
    void remove(String title) {
        int column = rows.get(0).lastIndexOf(title);
        rows.forEach(row -> row.remove(column));
    }

    List<String> lines() {
        int columns = rows.get(0).size();
        int[] widths = new int[columns];
        for (List<String> row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        int gap = Arrays.stream(widths).sum() + 2 * (columns - 1) > MAX_WIDTH ? 1 : 2;
        return rows.stream().map(row -> line(row, widths, gap)).toList();
    }

    /**
     * Shrinks the table, and returns lines that are at most {@code width} long. To fit, it removes the {@code optional}
     * columns in order, then truncates the first column, and finally the lines.
     */
    List<String> lines(int width, String... optional) {
        for (String title : optional) {
            if (width() > width) {
                remove(title);
            }
        }
        int first = rows.stream().mapToInt(row -> row.get(0).length()).max().orElse(0);
        int shortened = Math.max(SHORTEST_NAME, first - (width() - width));
        rows.forEach(row -> row.set(0, cut(row.get(0), shortened)));
        return lines().stream().map(line -> cut(line, width)).collect(Collectors.toCollection(ArrayList::new));
    }

    private int width() {
        return lines().stream().mapToInt(String::length).max().orElse(0);
    }

    /** Returns a text of at most {@code width} characters. */
    static String cut(String text, int width) {
        return text.length() <= width ? text : text.substring(0, width - 1) + "…";
    }

    private static String line(List<String> row, int[] widths, int gap) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            line.append(row.get(i)).append(" ".repeat(widths[i] - row.get(i).length() + gap));
        }
        return line.toString().stripTrailing();
    }
}
