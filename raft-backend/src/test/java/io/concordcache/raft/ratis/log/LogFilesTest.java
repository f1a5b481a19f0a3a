package io.concordcache.raft.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.wire.CorruptDataException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Corruption is distinguished from the torn writes of a crash. */
@Tag("slow")
class LogFilesTest {
    private static final int HEADER = 8;
    private static final int PAGE = 4_096;
    private static final int PADDING = 500;

    @TempDir
    Path directory;

    /** Builds a file with entries of these lengths and dummy content. */
    private static byte[] file(int... lengths) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        for (int length : lengths) {
            ByteArrayOutputStream entry = new ByteArrayOutputStream();
            for (int rest = length; rest != 0; rest >>>= 7) {
                entry.write(rest > 0x7f ? (rest & 0x7f) | 0x80 : rest);
            }
            byte[] message = new byte[length];
            Arrays.fill(message, (byte) 'x');
            message[0] = 0x08;
            entry.writeBytes(message);
            CRC32C crc = new CRC32C();
            crc.update(entry.toByteArray());
            out.writeBytes(entry.toByteArray());
            out.writeBytes(ByteBuffer.allocate(Integer.BYTES)
                    .putInt((int) crc.getValue())
                    .array());
        }
        return out.toByteArray();
    }

    private static byte[] padded(byte[] bytes) {
        return Arrays.copyOf(bytes, bytes.length + PADDING);
    }

    private Path write(String name, byte[] bytes) throws IOException {
        return Files.write(directory.resolve(name), bytes);
    }

    private void passes() throws IOException {
        LogFiles.check(directory, -1);
    }

    private void refuses(String why) {
        assertThatThrownBy(this::passes)
                .isInstanceOf(CorruptDataException.class)
                .hasMessageContaining(directory.toString())
                .hasMessageContaining(why);
    }

    @Test
    void intactFilesPassUnchanged() throws IOException {
        write("log_0-2", file(10, 200, 30));
        Path open = write("log_inprogress_3", padded(file(10, 20_000)));
        write("log_inprogress_9", new byte[0]); // left by a crash before the first byte
        passes();
        assertThat(open).hasBinaryContent(padded(file(10, 20_000)));
    }

    @Test
    void anOpenSegmentBeforeAnotherGetsItsClosedName() throws IOException {
        write("log_inprogress_0", file(10, 200, 30));
        write("log_inprogress_3", file(10));
        passes();
        assertThat(directory.resolve("log_0-2")).hasBinaryContent(file(10, 200, 30));
        passes();
        write("log_inprogress_0", file(10, 200));
        Files.delete(directory.resolve("log_0-2"));
        refuses("the entries from 2 to 2 are missing");
    }

    /** Covers each prefix of the last entry, in a file that ends there or continues with zeros. */
    @Test
    @DisplayName("a torn last entry is dropped, with or without zeros behind it")
    void aTornLastEntryIsDropped() throws IOException {
        byte[] whole = file(10, 300, 150);
        int last = file(10, 300).length;
        for (int cut = last + 1; cut < whole.length - 1; cut++) {
            write("log_inprogress_0", Arrays.copyOf(whole, cut));
            passes();
            byte[] zeros = Arrays.copyOf(Arrays.copyOf(whole, cut), whole.length + PADDING);
            Path file = write("log_inprogress_0", zeros);
            passes();
            assertThat(file).hasSize(last);
        }
        for (int cut = 0; cut < HEADER; cut++) {
            write("log_inprogress_0", padded(Arrays.copyOf(whole, cut)));
            passes();
        }
    }

    private static byte[] withoutPage(byte[] bytes, int page) {
        byte[] torn = bytes.clone();
        Arrays.fill(torn, page * PAGE, (page + 1) * PAGE, (byte) 0);
        return torn;
    }

    private void syncedUpTo(long index) throws IOException {
        write(SyncedIndexFile.NAME, SyncedIndexFile.encode(index));
    }

    @Test
    @DisplayName("a last entry that lacks a page in its middle is dropped")
    void aLastEntryWithAnUnwrittenPageIsDropped() throws IOException {
        Path file = write("log_inprogress_0", withoutPage(padded(file(10, 300, 3 * PAGE)), 1));
        assertThat(LogFiles.check(directory, -1)).isEqualTo(1);
        assertThat(file).hasBinaryContent(file(10, 300));
    }

    /** One fsync covers many entries, and the disk writes their pages in any order. */
    @Test
    @DisplayName("an unwritten page among entries that were never fsynced")
    void aHoleIsDroppedOnlyBeyondTheLastFsync() throws IOException {
        int[][] layouts = {{10, 3 * PAGE, 20, 30}, {PAGE - HEADER - 6, 2 * PAGE, 20, 30}
        }; // within entry 1, and at its start
        for (int[] lengths : layouts) {
            byte[] torn = withoutPage(padded(file(lengths)), 1);
            Path file = write("log_inprogress_0", torn);
            Files.deleteIfExists(directory.resolve(SyncedIndexFile.NAME));
            refuses("entry 1");
            syncedUpTo(1);
            refuses("entry 1");
            assertThat(file).hasBinaryContent(torn);
            syncedUpTo(0);
            assertThat(LogFiles.check(directory, -1)).isZero();
            assertThat(file).hasBinaryContent(file(lengths[0]));
        }
    }

    @Test
    void aPowerLossDuringARolloverDropsTheLaterFile() throws IOException {
        byte[] whole = file(10, 200, 30);
        for (int length : new int[] {file(10).length, file(10).length + 50}) {
            write("log_inprogress_0", Arrays.copyOf(whole, length));
            Path later = write("log_inprogress_3", file(10));
            syncedUpTo(1);
            refuses("is corrupted");
            syncedUpTo(0);
            assertThat(LogFiles.check(directory, -1)).isZero();
            assertThat(later).doesNotExist();
        }
    }

    @Test
    void aNewFileWithoutItsFirstPageIsDropped() throws IOException {
        write("log_0-1", file(10, 20));
        write("log_inprogress_2", withoutPage(file(2 * PAGE, 20), 0));
        syncedUpTo(2);
        refuses("header");
        syncedUpTo(1);
        assertThat(LogFiles.check(directory, -1)).isEqualTo(1);
    }

    /** The recorded index may lag after a power loss, so it does not excuse what a torn write cannot explain. */
    @Test
    void corruptionBeyondTheRecordedFsyncIsStillRefused() throws IOException {
        syncedUpTo(-1);
        byte[] flipped = file(10, 300, 20);
        flipped[100] ^= 1;
        write("log_inprogress_0", flipped);
        refuses("entry 1 is invalid");
        write("log_inprogress_0", withoutPage(file(10, 3 * PAGE), 1));
        write("log_2-2", file(10));
        refuses("entry 1 is invalid");
    }

    @Test
    @DisplayName("each flipped bit of a closed log file is refused")
    void eachFlippedBitOfAClosedFileIsRefused() throws IOException {
        byte[] whole = file(10, 300, 20);
        for (int bit = 0; bit < whole.length * 8; bit++) {
            byte[] flipped = whole.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            write("log_0-2", flipped);
            refuses("is corrupted at byte");
        }
    }

    /** Including flips that make the last entry look truncated. */
    @Test
    @DisplayName("each flipped bit of an open log file is refused")
    void eachFlippedBitOfAnOpenFileIsRefused() throws IOException {
        byte[] whole = file(10, 300, 20);
        for (byte[] bytes : new byte[][] {whole, padded(whole)}) {
            for (int bit = 0; bit < whole.length * 8; bit++) {
                byte[] flipped = bytes.clone();
                flipped[bit / 8] ^= (byte) (1 << bit % 8);
                write("log_inprogress_0", flipped);
                refuses("is corrupted at byte");
            }
        }
    }

    /** After one corrupt byte, Ratis would delete the file. */
    @Test
    void aHeaderThatOnlySeemsUnfinishedIsRefused() throws IOException {
        byte[] bytes = file(10, 20);
        bytes[HEADER - 1] = 0;
        write("log_inprogress_0", bytes);
        refuses("header");
    }

    @Test
    void missingEntriesAreNamed() throws IOException {
        write("log_0-2", file(10, 11, 12));
        write("log_5-5", file(10));
        refuses("the entries from 3 to 4 are missing");
        Files.delete(directory.resolve("log_0-2"));
        refuses("the entries from 0 to 4 are missing");
        LogFiles.check(directory, 4); // a snapshot covers them
    }

    @Test
    void aTruncatedClosedFileIsRefused() throws IOException {
        byte[] whole = file(10, 11, 12);
        for (int length = 0; length < whole.length; length++) {
            write("log_0-2", Arrays.copyOf(whole, length));
            refuses("is corrupted at byte");
        }
    }
}
