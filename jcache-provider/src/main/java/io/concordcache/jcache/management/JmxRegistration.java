package io.concordcache.jcache.management;

import javax.cache.CacheException;
import javax.management.InstanceAlreadyExistsException;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.ListenerNotFoundException;
import javax.management.MBeanServer;
import javax.management.MBeanServerDelegate;
import javax.management.MBeanServerNotification;
import javax.management.Notification;
import javax.management.NotificationListener;
import javax.management.ObjectName;
import javax.management.relation.MBeanServerNotificationFilter;
import org.jspecify.annotations.Nullable;

/**
 * The registration of an MXBean, which only its owner unregisters. While another bean has its name, it is registered
 * with the suffix {@code ,number=2} (or higher) and takes the name over once that is free, so a redeployed
 * application's statistics appear under the old name. Thread-safe.
 */
final class JmxRegistration implements NotificationListener {
    private final MBeanServer server;
    private final ObjectName name;
    /** Null while unregistered. This and the next field are guarded by this. */
    private @Nullable Object bean;

    private @Nullable ObjectName shown;

    JmxRegistration(MBeanServer server, ObjectName name) {
        this.server = server;
        this.name = name;
    }

    /** Registers the bean, unless one is already registered. */
    synchronized void show(Object made) {
        if (bean == null) {
            bean = made;
            shown = register(made);
            if (!name.equals(shown)) {
                await();
            }
        }
    }

    private ObjectName register(Object made) {
        for (int number = 1; ; number++) {
            ObjectName free = number == 1 ? name : numbered(number);
            if (register(made, free)) {
                return free;
            }
        }
    }

    private ObjectName numbered(int number) {
        try {
            return new ObjectName(name + ",number=" + number);
        } catch (JMException e) {
            throw new CacheException("invalid MBean name: " + name + ",number=" + number, e);
        }
    }

    /** Returns false if the name is taken. */
    private boolean register(Object made, ObjectName as) {
        try {
            server.registerMBean(made, as);
            return true;
        } catch (InstanceAlreadyExistsException e) {
            return false;
        } catch (JMException e) {
            throw new CacheException("the MBean " + as + " cannot be registered", e);
        }
    }

    private void await() {
        MBeanServerNotificationFilter filter = new MBeanServerNotificationFilter();
        filter.enableObjectName(name);
        try {
            server.addNotificationListener(MBeanServerDelegate.DELEGATE_NAME, this, filter, null);
        } catch (InstanceNotFoundException e) {
            throw new IllegalStateException("the MBean server has no delegate", e);
        }
    }

    private void awaitNoMore() {
        try {
            server.removeNotificationListener(MBeanServerDelegate.DELEGATE_NAME, this);
        } catch (ListenerNotFoundException | InstanceNotFoundException e) {
            return; // was not listening
        }
    }

    /** Takes over the name if it has become free. */
    @Override
    public void handleNotification(Notification notification, @Nullable Object handback) {
        if (!MBeanServerNotification.UNREGISTRATION_NOTIFICATION.equals(notification.getType())) {
            return;
        }
        synchronized (this) {
            ObjectName before = shown;
            if (bean == null || before == null || before.equals(name)) {
                return;
            }
            unregister(before); // one bean cannot have two names
            shown = register(bean);
            if (!name.equals(shown)) {
                return; // another bean took it first
            }
        }
        awaitNoMore();
    }

    /** Unregisters the bean. */
    void hide() {
        ObjectName ending;
        synchronized (this) {
            ending = shown;
            shown = null;
            bean = null;
        }
        if (ending != null) {
            awaitNoMore();
            unregister(ending);
        }
    }

    private void unregister(ObjectName ending) {
        try {
            server.unregisterMBean(ending);
        } catch (InstanceNotFoundException e) {
            return; // already unregistered by name
        } catch (JMException e) {
            throw new CacheException("the MBean " + ending + " cannot be unregistered", e);
        }
    }
}
