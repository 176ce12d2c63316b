# The cluster of docs/first-cluster.md, on hosts that have Quorate and nginx installed:
#   ansible-playbook -i server6,server7,server8 cluster.yml
# To add a host, name it too. For one that was installed anew, run "quorate remove HOST" on another one first.
- hosts: all
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    members: >-
      {{ ansible_play_hosts_all | map('extract', hostvars)
      | selectattr('key.stat.exists') | map(attribute='inventory_hostname') | list }}
    # A new host creates the cluster only if no host has a key.
    first: "{{ (members + ansible_play_hosts_all) | first }}"
    address: 172.25.12.200
  tasks:
    - name: See which hosts are new
      ansible.builtin.stat:
        path: /etc/corosync/authkey
      register: key

    - name: Leave the start of nginx to the cluster
      ansible.builtin.systemd:
        name: nginx
        enabled: false
        state: "{{ omit if key.stat.exists else 'stopped' }}"

    # Tasks that print or get a token have no_log. That also hides their errors, so the next task shows those.
    - name: Create the cluster
      ansible.builtin.command: quorate init --name web --if-needed
      when: inventory_hostname == first
      register: created
      changed_when: "'Nothing was changed' not in created.stdout"
      failed_when: false
      no_log: true

    - name: Stop if the cluster was not created
      ansible.builtin.fail:
        msg: "{{ created.stderr or created.msg }}"
      when: inventory_hostname == first and created.rc != 0

    - name: Make a token for each host
      ansible.builtin.command: quorate invite --new-token
      register: token
      changed_when: false
      no_log: true

    - name: Invite the new hosts
      ansible.builtin.command:
        cmd: quorate invite --token-file -
        stdin: "{{ token.stdout }}"
      delegate_to: "{{ first }}"
      when: inventory_hostname != first and not key.stat.exists
      no_log: true

    - name: Join
      ansible.builtin.command:
        cmd: quorate join {{ first }} --token-file - --if-needed
        stdin: "{{ token.stdout }}"
      register: joined
      changed_when: "'Nothing was changed' not in joined.stdout"
      failed_when: false
      no_log: true

    - name: Stop if a host has not joined
      ansible.builtin.fail:
        msg: "{{ joined.stderr or joined.msg }}"
      when: joined.rc != 0

    - name: Close the invitations that are left
      ansible.builtin.command: quorate invite --cancel
      changed_when: false

    - name: Add the web server
      ansible.builtin.command: >-
        quorate service add www --address {{ address }} --unit nginx
        --check http://127.0.0.1/ --stateless --if-needed
      run_once: true
      register: added
      changed_when: "'Nothing was changed' not in added.stdout"
