package io.concordcache.server;

import io.concordcache.admin.CacheText;
import io.concordcache.admin.write.KeyLockedException;
import io.concordcache.raft.backup.BackupException;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.admin.ConcordRelease;
import io.concordcache.raft.text.Switches;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code concord}: the server and the administration commands. */
@Command(
        name = "concord",
        description = "A strongly consistent cache: the server, and the commands that administer a cluster.",
        mixinStandardHelpOptions = true,
        version = "concord " + ConcordRelease.VERSION,
        scope = CommandLine.ScopeType.INHERIT,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:failure: no server responded, or the request was rejected; nothing changed unless the error says so",
            "2:invalid command line",
            "3:no such cache, key, member or shard",
            "4:outcome unknown: the request may or may not have been applied"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  concord server --listen 127.0.0.1:7800",
            "  concord status",
            "  concord cache create orders --max-entries 100000 --ttl 30m"
        })
public final class Main extends ClusterCommands.CommandGroup {
    private static final String SERVER = "server";
    /** A strong reference, because the JDK holds loggers weakly and would lose the level. */
    private static final Logger STORES = Logger.getLogger("io.concordcache");

    private Main() {}

    /** Runs a command and exits with its exit code. */
    public static void main(String[] args) {
        try (InputStream logging = Main.class.getResourceAsStream("logging.properties")) {
            if (System.getProperty("java.util.logging.config.file") == null) {
                LogManager.getLogManager().readConfiguration(logging);
                if (args.length == 0 || !args[0].equals(SERVER)) {
                    STORES.setLevel(Level.WARNING); // keeps connection messages out of a command's output
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Main())
                .addSubcommand(ServerCommand.commandLine())
                .addSubcommand(new StatusCommand())
                .addSubcommand(new CommandLine(new ClusterCommands.Members())
                        .addSubcommand(new ClusterCommands.MembersList())
                        .addSubcommand(new ClusterCommands.MembersAdd())
                        .addSubcommand(new ClusterCommands.MembersRemove())
                        .addSubcommand(new ClusterCommands.MembersRecover()))
                .addSubcommand(new CommandLine(new ShardCommands.Shards())
                        .addSubcommand(new ShardCommands.ShardsList())
                        .addSubcommand(new ShardCommands.ShardsAdd())
                        .addSubcommand(new ShardCommands.ShardsRemove())
                        .addSubcommand(new ShardCommands.ShardsRepair())
                        .addSubcommand(new ShardCommands.ShardsRebalance()))
                .addSubcommand(new CommandLine(new ClusterCommands.Leader())
                        .addSubcommand(new ClusterCommands.LeaderTransfer()))
                .addSubcommand(new CommandLine(new ClusterCommands.Upgrade())
                        .addSubcommand(new ClusterCommands.UpgradeFinalize()))
                .addSubcommand(new ClusterCommands.TakeSnapshot())
                .addSubcommand(new CommandLine(new CacheCommands.Caches())
                        .addSubcommand(new CacheCommands.CacheList())
                        .addSubcommand(new CacheCommands.CacheDescribe())
                        .addSubcommand(new CacheCommands.CacheStats())
                        .addSubcommand(new CacheCommands.CacheCreate())
                        .addSubcommand(new CacheCommands.CacheAlter())
                        .addSubcommand(new CacheCommands.CacheDestroy())
                        .addSubcommand(new CacheCommands.CacheClear()))
                .addSubcommand(new EntryCommands.Get())
                .addSubcommand(new EntryCommands.Put())
                .addSubcommand(new EntryCommands.Remove())
                .addSubcommand(new EntryCommands.Ttl())
                .addSubcommand(new EntryCommands.Scan())
                .addSubcommand(new BackupCommands.TakeBackup())
                .addSubcommand(new BackupCommands.Restore())
                .addSubcommand(new TransferCommands.Export())
                .addSubcommand(new TransferCommands.Import())
                .addSubcommand(new BenchCommand())
                .addSubcommand(new AutoComplete.GenerateCompletion())
                .registerConverter(Boolean.class, Main::isOn)
                .registerConverter(boolean.class, Main::isOn)
                .registerConverter(Member.class, Main::member)
                .registerConverter(Duration.class, Main::duration)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(new UsageErrorHandler())
                .setExecutionExceptionHandler((failure, command, result) -> failed(command, failure));
    }

    /** An empty value is false, as in picocli's own converter. */
    private static boolean isOn(String text) {
        Boolean isOn = Switches.tryParse(text);
        if (isOn == null && !text.isEmpty()) {
            throw new CommandLine.TypeConversionException("'" + text + "' is not a boolean");
        }
        return Boolean.TRUE.equals(isOn);
    }

    private static Member member(String text) {
        try {
            return Member.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(String.valueOf(e.getMessage()));
        }
    }

    private static Duration duration(String text) {
        try {
            return CacheText.duration(text);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(String.valueOf(e.getMessage()));
        }
    }

    private static int failed(CommandLine command, Exception failure) throws Exception {
        if (!(failure instanceof StoreException
                || failure instanceof KeyLockedException
                || failure instanceof StartException
                || failure instanceof BackupException
                || failure instanceof ConfigurationException
                || failure instanceof NotFoundException
                || failure instanceof IllegalArgumentException)) {
            throw failure;
        }
        command.getErr().println("concord: " + failure.getMessage());
        command.getErr().flush();
        boolean notFound = failure instanceof NotFoundException
                || (failure instanceof RequestRejectedException rejected
                        && rejected.reason() == RequestRejectedException.Reason.NO_SUCH_CACHE);
        return notFound
                ? ExitCodes.NOT_FOUND
                : failure instanceof OutcomeUnknownException ? ExitCodes.UNKNOWN : ExitCodes.FAILED;
    }
}
