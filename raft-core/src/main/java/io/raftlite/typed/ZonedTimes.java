package io.raftlite.typed;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectStreamConstants;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;

/**
 * Reads a {@link ZonedDateTime} with exactly the local time, offset and zone that were written. Members may have different time-zone rules,
 * and {@link ZonedDateTime#parse} would then move the time, or refuse a new zone.
 */
final class ZonedTimes {
    // The serialized form of java.time, which is part of its specification.
    private static final String SERIAL_CLASS = "java.time.Ser";
    private static final long SERIAL_VERSION = -7683839454370182990L;
    private static final int ZONED_DATE_TIME = 6;
    private static final int ZONE_REGION = 7;
    private static final int OFFSET_IN_SECONDS = 127;

    private ZonedTimes() {}

    static ZonedDateTime parse(String text) throws IOException {
        int bracket = text.indexOf('[');
        if (bracket < 0 || !text.endsWith("]")) {
            return OffsetDateTime.parse(text).toZonedDateTime();
        }
        OffsetDateTime time = OffsetDateTime.parse(text.substring(0, bracket));
        String zone = text.substring(bracket + 1, text.length() - 1);
        try {
            return ZonedDateTime.ofStrict(time.toLocalDateTime(), time.getOffset(), ZoneId.of(zone));
        } catch (DateTimeException otherRules) {
            return withoutRules(time, zone);
        }
    }

    /** Only deserialization creates a value without asking the rules. The stream is built here, so no input can name a class. */
    private static ZonedDateTime withoutRules(OffsetDateTime time, String zone) throws IOException {
        byte[] fields = fields(time, zone);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(ObjectStreamConstants.STREAM_MAGIC);
        out.writeShort(ObjectStreamConstants.STREAM_VERSION);
        out.writeByte(ObjectStreamConstants.TC_OBJECT);
        out.writeByte(ObjectStreamConstants.TC_CLASSDESC);
        out.writeUTF(SERIAL_CLASS);
        out.writeLong(SERIAL_VERSION);
        out.writeByte(ObjectStreamConstants.SC_EXTERNALIZABLE | ObjectStreamConstants.SC_BLOCK_DATA);
        out.writeShort(0);
        out.writeByte(ObjectStreamConstants.TC_ENDBLOCKDATA);
        out.writeByte(ObjectStreamConstants.TC_NULL);
        out.writeByte(ObjectStreamConstants.TC_BLOCKDATALONG);
        out.writeInt(fields.length);
        out.write(fields);
        out.writeByte(ObjectStreamConstants.TC_ENDBLOCKDATA);
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            in.setObjectInputFilter(ObjectInputFilter.Config.createFilter("java.time.*;!*"));
            return (ZonedDateTime) in.readObject();
        } catch (ClassNotFoundException impossible) {
            throw new IllegalStateException("every JDK has " + SERIAL_CLASS, impossible);
        }
    }

    private static byte[] fields(OffsetDateTime time, String zone) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(ZONED_DATE_TIME);
        out.writeInt(time.getYear());
        out.writeByte(time.getMonthValue());
        out.writeByte(time.getDayOfMonth());
        out.writeByte(time.getHour());
        out.writeByte(time.getMinute());
        out.writeByte(time.getSecond());
        out.writeInt(time.getNano());
        out.writeByte(OFFSET_IN_SECONDS);
        out.writeInt(time.getOffset().getTotalSeconds());
        out.writeByte(ZONE_REGION);
        out.writeUTF(zone);
        return bytes.toByteArray();
    }
}
