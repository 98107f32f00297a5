package simnet

// ResetConns breaks all connections between two hosts, as a firewall on the way does when it is
// replaced: both ends get a reset, over the links as they are.
func (n *Network) ResetConns(a, b string) error {
	return n.betweenHosts(a, b, func(c *tcpConn) {
		n.beginFault("reset " + c.subject())
		c.answerReset()
		if c.peer != nil {
			c.peer.answerReset()
		}
	})
}

// ForgetConns makes all connections between two hosts half-open, as a firewall on the way does when
// it loses its table: from now on their packets are lost silently. Heal does not repair them. New
// connections work, and so do those that are still being dialled: the firewall learns of them from
// their next SYN.
func (n *Network) ForgetConns(a, b string) error {
	return n.betweenHosts(a, b, func(c *tcpConn) {
		event := n.beginFault("forget " + c.subject())
		for _, e := range []*tcpConn{c, c.peer} {
			if e != nil {
				e.forgotten, e.forgottenBy = true, event
			}
		}
		for _, e := range []*tcpConn{c, c.peer} {
			if e != nil {
				e.watch(n)
			}
		}
	})
}

// betweenHosts calls f for the dialling end of each connection between two hosts, the oldest first.
func (n *Network) betweenHosts(a, b string, f func(*tcpConn)) error {
	n.lock()
	defer n.unlock()
	l, err := n.linkNamed(a, b)
	if err != nil {
		return err
	}
	for _, h := range []*Host{l.from, l.to} {
		for c := h.oldest; c != nil; {
			next := c.younger
			o := c.out.link.to
			if c.dialer && (o == l.from || o == l.to) && (o != h || l.from == l.to) {
				f(c)
			}
			c = next
		}
		if l.from == l.to {
			break
		}
	}
	return nil
}
