<!-- Infinispan's default-jgroups-tcp.xml, but with a list of members instead of multicast. -->
<config xmlns="urn:org:jgroups"
        xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
        xsi:schemaLocation="urn:org:jgroups http://www.jgroups.org/schema/jgroups-5.3.xsd">
    <TCP bind_addr="${jgroups.bind.address}"
         bind_port="${jgroups.bind.port}"
         port_range="0"
         diag.enabled="false"
         thread_naming_pattern="pl"
         send_buf_size="640k"
         sock_conn_timeout="300ms"
         linger="-1"
         tcp_nodelay="true"
         bundler_type="transfer-queue"
         bundler.max_size="64k"
         non_blocking_sends="false"
         thread_pool.min_threads="0"
         thread_pool.max_threads="200"
         thread_pool.keep_alive_time="1m"
         thread_pool.thread_dumps_enabled="false"/>
    <RED/>
    <TCPPING initial_hosts="${benchmarks.hosts}" port_range="0"/>
    <MERGE3 min_interval="10s" max_interval="30s"/>
    <!-- below the highest port whichever the member has -->
    <FD_SOCK2 bind_addr="${jgroups.bind.address}" offset="1000"/>
    <FD_ALL3/>
    <VERIFY_SUSPECT2 timeout="1s"/>
    <pbcast.NAKACK2 use_mcast_xmit="false"
                    xmit_interval="200ms"
                    xmit_table_num_rows="50"
                    xmit_table_msgs_per_row="1024"
                    xmit_table_max_compaction_time="30s"
                    resend_last_seqno="true"/>
    <UNICAST3 conn_close_timeout="5s"
              xmit_interval="200ms"
              xmit_table_num_rows="50"
              xmit_table_msgs_per_row="1024"
              xmit_table_max_compaction_time="30s"/>
    <pbcast.STABLE desired_avg_gossip="5s" max_bytes="1M"/>
    <pbcast.GMS print_local_addr="false" join_timeout="2s"/>
    <UFC max_credits="4m" min_threshold="0.40"/>
    <MFC max_credits="4m" min_threshold="0.40"/>
    <FRAG4 frag_size="60k"/>
</config>
